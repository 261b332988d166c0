// MediaContainers: the code of MediaFormats that runs for every box or sample, and is therefore optimised.
//
//   Bytes/      memory maps, exact times, four-character codes, faults with places
//   Boxes/      ISO base media boxes: found by BoxScanner, described once each, read and rewritten by coders
//   Samples/    tracks, sample tables as columns, fragments, segment indexes, edit lists: MediaFile is the way in
//   Inspection/ the boxes, fragments and indexes of a file as JSON
//
// Each box is one struct whose `visit` function names its fields, for both reading and writing. Files are
// memory-mapped, and the payload is never touched. Counts and offsets are checked before anything is allocated.
