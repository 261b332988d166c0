#!python
"""The `simrun` command of the wheel: replaces this process with the packaged executable, without importing pandas."""

import os
import signal
import sys
from importlib.util import find_spec


def main() -> None:
    package = find_spec("simrun")
    if package is None or package.origin is None:
        sys.exit("simrun: the Python package is damaged; install it again")
    # Python ignores these signals, and an executable would inherit that.
    for number in (signal.SIGPIPE, signal.SIGXFSZ):
        signal.signal(number, signal.SIG_DFL)
    # Plug-ins run in this interpreter, so that they find its packages.
    os.environ.setdefault("SIMRUN_PYTHON", sys.executable)
    os.execv(os.path.join(os.path.dirname(package.origin), "bin", "simrun"), ["simrun", *sys.argv[1:]])


if __name__ == "__main__":
    main()
