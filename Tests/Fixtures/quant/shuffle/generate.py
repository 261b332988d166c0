"""Writes models with DepthToSpace and SpaceToDepth into the current folder, and records onnxruntime's outputs."""

from typing import Any

import numpy as np
import onnx
import onnxruntime
from onnx import numpy_helper, parser

random = np.random.default_rng(1)
BODIES = {
    "dcr": "y = DepthToSpace<blocksize=3>(x)",
    "crd": 'y = DepthToSpace<blocksize=3, mode="CRD">(x)',
    "inverse": "y = SpaceToDepth<blocksize=2>(x)",
    "upscaler": """s = SpaceToDepth<blocksize=2>(x)
      c = Conv(s, w)
      r = Relu(c)
      u = DepthToSpace<blocksize=2, mode="CRD">(r)
      d = Conv<pads=[1,1,1,1]>(u, v)
      y = DepthToSpace<blocksize=2>(d)""",
}
arrays: dict[str, Any] = {"x": random.normal(size=(2, 18, 2, 4)).astype(np.float32)}
for name, body in BODIES.items():
    model = parser.parse_model(
        f'<ir_version: 8, opset_import: ["": 17]> shuffle (float[N,18,2,4] x) => (float[N,?,?,?] y) {{ {body} }}'
    )
    if name == "upscaler":
        for weight, shape in [("w", (8, 72, 1, 1)), ("v", (8, 2, 3, 3))]:
            values = random.normal(0, 0.2, shape).astype(np.float32)
            model.graph.initializer.append(numpy_helper.from_array(values, weight))
    onnx.save(model, f"{name}.onnx")
    arrays[name] = onnxruntime.InferenceSession(f"{name}.onnx").run(None, {"x": arrays["x"]})[0]
np.savez("onnxruntime.npz", **arrays)
