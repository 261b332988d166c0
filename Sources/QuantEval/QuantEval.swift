// QuantEval: measures the accuracy that a model loses when it is quantized or pruned.
//
//   Formats/      ONNX, NumPy and JSON files; Operators/ has the ONNX form of each operator
//   Graph/        what reports ask about a network
//   Thresholds/   the methods that choose a range, by name
//   Quantizers/   from ranges to an integer network
//   Inference/    partial runs, and the precision of a scoring network
//   Training/     fine-tuning and quantization-aware training; Pruning/ plans what to remove
//   Comparison/   the outputs that are scored, and the limits of their loss
//   Study/        what `simrun quant eval` runs
//
// This module is not optimised. Loops over weights, activations or rows belong in QuantKernels.

@_exported public import QuantKernels
