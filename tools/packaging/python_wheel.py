"""The build backend for `pip install` (PEP 517 and PEP 660).

The wheel must remember the checkout, which has the program and the scenarios. Unlike setuptools, this backend writes
nothing into the checkout, whose folder `build` belongs to CMake.

The released name `plots.lockstep` is installed in a folder without `__init__.py`, which gives way to a user's own
module `plots`.
"""

import base64
import hashlib
import re
import zipfile
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
MODULE_FOLDERS = [ROOT / "sdk/python", ROOT / "clients/python"]
VERSION = re.findall(r"project\(lockstep VERSION (\S+)", (ROOT / "CMakeLists.txt").read_text(encoding="utf-8"))[0]
METADATA = f"""\
Metadata-Version: 2.1
Name: lockstep-sim
Version: {VERSION}
Summary: Write, test and analyse distributed protocols with Lockstep
License: MIT
Requires-Python: >=3.10
Provides-Extra: plot
Requires-Dist: matplotlib; extra == "plot"
Requires-Dist: pandas; extra == "plot"
Requires-Dist: scipy; extra == "plot"
"""


class UnsupportedOperation(Exception):
    """Tells a frontend to build the wheel directly."""


def write_wheel(folder: str, content: dict[str, bytes]) -> str:
    info, name = f"lockstep_sim-{VERSION}.dist-info", f"lockstep_sim-{VERSION}-py3-none-any.whl"
    files = content | {
        "plots/lockstep.py": (ROOT / "plots/lockstep/__init__.py").read_bytes(),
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
    files = {str(path.relative_to(folder)): path.read_bytes() for folder in MODULE_FOLDERS
             for pattern in ("*lockstep_*.py", "lockstep/**/*.py", "lockstep/py.typed")
             for path in sorted(folder.glob(pattern))}
    return write_wheel(wheel_directory, files | {"lockstep/checkout.txt": bytes(ROOT)})


def build_editable(wheel_directory: str, config_settings: object = None, metadata_directory: object = None) -> str:
    return write_wheel(wheel_directory, {"lockstep_sim.pth": b"\n".join(map(bytes, MODULE_FOLDERS))})


def build_sdist(sdist_directory: str, config_settings: object = None) -> str:
    raise UnsupportedOperation("the package needs a checkout; run pip install on the checkout's folder")
