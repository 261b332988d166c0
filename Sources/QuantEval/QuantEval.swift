// QuantEval: measures the accuracy that a model loses when it is quantized or pruned.
//
//   Formats/      ONNX, NumPy and JSON files
//   Graph/        a network of Operators/ over Tensors/: begin with Network.swift
//   Thresholds/   calibration: from activations to ranges
//   Quantizers/   from ranges to an integer network
//   Inference/    float and integer kernels
//   Training/     gradients and quantization-aware training; Pruning/ removes weights
//   Comparison/   the error between two models
//   Study/        what `simrun quant eval` runs
