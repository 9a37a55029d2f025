"""The build backend for `pip install` (PEP 517 and PEP 660).

The modules come from several folders, and the wheel must remember the checkout, which has the program and the
scenarios. Unlike setuptools, this backend writes nothing into the checkout, whose folder `build` belongs to CMake.

The checkout's package `plots` is installed as `lockstep_plots`, because users have modules called `plots`. The name
`plots.lockstep` is an alias in a folder without `__init__.py`, which gives way to any other module of that name.
"""

import base64
import hashlib
import re
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MODULE_FOLDERS = [ROOT / "sim/hosted/child", ROOT / "clients/python"]
VERSION = re.findall(r"project\(lockstep VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))[0]
METADATA = f"""\
Metadata-Version: 2.1
Name: lockstep-sim
Version: {VERSION}
Summary: Write, test and analyse distributed protocols with Lockstep
License: MIT
Requires-Python: >=3.10
Requires-Dist: matplotlib
Requires-Dist: pandas
Requires-Dist: scipy
"""


class UnsupportedOperation(Exception):
    """Tells a frontend to build the wheel directly."""


def write_wheel(folder: str, content: dict[str, bytes]) -> str:
    info, name = f"lockstep_sim-{VERSION}.dist-info", f"lockstep_sim-{VERSION}-py3-none-any.whl"
    files = content | {
        "lockstep.py": b"from lockstep_plots.lockstep import *\nfrom lockstep_plots.lockstep import __all__, __doc__\n",
        "plots/lockstep.py": b"import sys\nfrom lockstep_plots import lockstep\nsys.modules[__name__] = lockstep\n",
        f"{info}/LICENSE": (ROOT / "LICENSE").read_bytes(),
        f"{info}/METADATA": METADATA.encode(),
        f"{info}/WHEEL": b"Wheel-Version: 1.0\nGenerator: lockstep\nRoot-Is-Purelib: true\nTag: py3-none-any\n"}
    record = ""
    with zipfile.ZipFile(Path(folder) / name, "w", zipfile.ZIP_DEFLATED) as wheel:
        for path, data in files.items():
            wheel.writestr(path, data)
            digest = base64.urlsafe_b64encode(hashlib.sha256(data).digest()).decode().rstrip("=")
            record += f"{path},sha256={digest},{len(data)}\n"
        wheel.writestr(f"{info}/RECORD", f"{record}{info}/RECORD,,\n")
    return name


def build_wheel(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    files = {path.name: path.read_bytes() for folder in MODULE_FOLDERS for path in sorted(folder.glob("lockstep_*.py"))}
    files |= {f"lockstep_{path.relative_to(ROOT)}": path.read_bytes() for path in sorted(ROOT.glob("plots/**/*.py"))}
    return write_wheel(wheel_directory, files | {"lockstep_plots/checkout.txt": bytes(ROOT)})


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return write_wheel(wheel_directory, {
        "lockstep_sim.pth": b"\n".join(map(bytes, MODULE_FOLDERS)),
        "lockstep_plots/__init__.py": f"__path__ = [{str(ROOT / 'plots')!a}]\n".encode()})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise UnsupportedOperation("the package needs a checkout; run pip install on the checkout's folder")
