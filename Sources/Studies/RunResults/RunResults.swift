// RunResults: the tables of a run in memory, and the loops that write them and read them back. Runs exports it.
