// QuantKernels: the code of QuantEval that runs for every weight, activation or row, and is therefore optimised.
//
//   Formats/      rows of data, the wire format of ONNX, and the encodings of tensor elements
//   Graph/        a network of Operators/ over Tensors/: begin with Network.swift
//   Thresholds/   calibration: from activations to ranges
//   Quantizers/   from floats to integer levels, and the search for scales
//   Inference/    float and integer kernels
//   Training/     gradients, losses and optimizers; Pruning/ ranks and removes weights
//   Comparison/   the error between two models
