"""Writes tiny random models into the current folder, quantizes them with onnxruntime and records its outputs."""

import logging
import runpy
from pathlib import Path
from types import SimpleNamespace
from typing import Any

import numpy as np
import onnx
from onnxruntime.quantization import QuantFormat, QuantType, quantize_dynamic, quantize_static

tools = SimpleNamespace(**runpy.run_path(str(Path(__file__).resolve().parents[4] / "scripts/validate/quant-compare")))
random = np.random.default_rng(1)
logging.disable(logging.WARNING)

IMAGE = """(float[N,2,4,4] x) => (float[N,5] y) {
  c = Conv<pads=[1,1,1,1]>(x, w, b)
  r = Relu(c)
  d = Conv(r, v)
  s = Sigmoid(d)
  m = Mul(d, s)
  a = Add(m, r)
  l = LeakyRelu<alpha=0.1>(a)
  j = Concat<axis=1>(l, r)
  p = AveragePool<kernel_shape=[3,3]>(j)
  g = GlobalAveragePool(p)
  f = Flatten(g)
  z = Gemm<transB=1>(f, u, e)
  y = Softmax(z)
}"""
TEXT = """(int64[N,6] input_ids, int64[N,6] attention_mask) => (float[N,6,24] y)
<int64[1] one = {1}, float low = {-10000}, float root = {12}> {
  g = Gather(table, input_ids)
  n = LayerNormalization(g, gain)
  q = MatMul(n, w)
  t = Transpose<perm=[0,2,1]>(n)
  s = MatMul(q, t)
  d = Div(s, root)
  mask = Unsqueeze(attention_mask, one)
  keep = Cast<to=9>(mask)
  masked = Where(keep, d, low)
  p = Softmax(masked)
  c = MatMul(p, n)
  h = Gelu(c)
  o = MatMul(h, v)
  a = Add(o, n)
  y = LayerNormalization(a, gain)
}"""
LSTM = """(float[N,3,4] x) => (float[N,3,2,4] y) {
  t = Transpose<perm=[1,0,2]>(x)
  s = LSTM<hidden_size=4, direction="bidirectional">(t, w, r)
  y = Transpose<perm=[2,0,1,3]>(s)
}"""


def normal(*shape: int) -> Any:
    return random.normal(0, 0.5, shape).astype(np.float32)


def model(name: str, graph: str, rows: dict[str, Any], **weights: Any) -> None:
    parsed = onnx.parser.parse_model(f'<ir_version: 10, opset_import: ["": 21]> {name} {graph}')
    parsed.graph.initializer.extend(onnx.numpy_helper.from_array(value, key) for key, value in weights.items())
    for node in parsed.graph.node:
        node.name = node.output[0]
    onnx.save(parsed, f"{name}.onnx")
    np.savez(name, **rows)


def static(source: Path, target: Path, **options: Any) -> None:
    reader = tools.CalibrationReader(source.with_suffix(".npz"))
    quantize_static(source, target, reader, per_channel=True, reduce_range=True, **options)


model(
    "image",
    IMAGE,
    {"x": normal(8, 2, 4, 4)},
    w=normal(4, 2, 3, 3),
    b=normal(4),
    v=normal(4, 4, 1, 1),
    u=normal(5, 8),
    e=normal(5),
)
mask = (np.arange(6) < random.integers(3, 7, (8, 1))).astype(np.int64)
sentences = {"input_ids": random.integers(0, 20, (8, 6)), "attention_mask": mask}
model("text", TEXT, sentences, table=normal(20, 24), gain=1 + normal(24), w=normal(24, 24), v=normal(24, 24))
model("lstm", LSTM, {"x": normal(8, 3, 4)}, w=normal(2, 16, 4), r=normal(2, 16, 4))

QOPERATOR = {"quant_format": QuantFormat.QOperator, "activation_type": QuantType.QUInt8}
DYNAMIC = {"per_channel": True, "reduce_range": True}
outputs = {}
for name, write, options in [
    ("image-qdq", static, {}),
    ("image-qoperator", static, QOPERATOR),
    ("image-dynamic", quantize_dynamic, {"weight_type": QuantType.QUInt8}),
    ("lstm-dynamic", quantize_dynamic, DYNAMIC),
    ("text-qdq", static, {"op_types_to_quantize": ["MatMul", "Div"]}),
    ("text-qoperator", static, {**QOPERATOR, "extra_options": {"ForceQuantizeNoInputCheck": True}}),
    ("text-dynamic", quantize_dynamic, DYNAMIC),
    ("text-float16", tools.float16, {}),
    ("text-blocks-2", tools.blockwise, {"block_size": 16, "bits": 2}),
    ("text-blocks-4", tools.blockwise, {"block_size": 16, "op_types_to_quantize": ("MatMul", "Gather")}),
    ("text-blocks-8", tools.blockwise, {"block_size": 16, "bits": 8, "is_symmetric": True, "accuracy_level": 4}),
    ("text-blocks-qdq", tools.blockwise, {"block_size": 16, "is_symmetric": True, "quant_format": QuantFormat.QDQ}),
]:
    original = name.split("-")[0]
    write(Path(f"{original}.onnx"), Path(f"{name}.onnx"), **options)
    written = onnx.load(f"{name}.onnx")
    if write is tools.float16:
        written = tools.with_explicit_rounding(written)
    outputs[name] = tools.run(written, dict(np.load(f"{original}.npz"))).astype(np.float32)
np.savez_compressed("onnxruntime", **outputs)
