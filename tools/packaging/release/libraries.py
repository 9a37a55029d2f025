"""Copies the libraries that the programs load, with their licences, so that the programs need only glibc 2.28."""

import json
import os
import re
import shutil
import subprocess
from pathlib import Path
from typing import Any

from toolchain import SIMGRID_SOURCE, Failure, Toolchain

GLIBC = (2, 28)
OF_GLIBC = {"ld-linux-x86-64.so.2", "libc.so.6", "libdl.so.2", "libm.so.6", "libpthread.so.0", "librt.so.1"}
# The libraries that a release may contain, and their conda-forge packages.
PACKAGES = {
    "libboost_program_options": "boost-cpp", "libcrypto": "openssl", "libexpat": "libexpat", "libfmt": "fmt",
    "libgcc_s": "libgcc", "libsqlite3": "libsqlite", "libssl": "openssl", "libstdc++": "libstdcxx", "libz": "libzlib",
    "libzstd": "zstd"}
HEADER_ONLY = ("nlohmann_json", "xtensor", "xtl")
# Python's extensions expect these from the system, and a campaign may load such extensions into the simulator.
RENAMED = ("libexpat", "libgcc_s", "libstdc++", "libz")

NOTICE = f"""\
Lockstep is under the MIT licence. Its programs load or contain the following libraries. The folder of each library has
its licence.

{{table}}

libstdcxx and libgcc are the compiler's runtime. Their exception allows programs under any licence to use them. Their
source is that of GCC, at https://gcc.gnu.org. SQLite is in the public domain, and has no licence text.

SimGrid was built from {SIMGRID_SOURCE}, which is published with each release, by tools/packaging/release in
Lockstep's source. To use another build of that version, replace lib/lockstep/libraries/libsimgrid.so.3.32.
"""


def is_elf(file: Path) -> bool:
    if file.is_symlink() or not file.is_file():
        return False
    with file.open("rb") as opened:
        return opened.read(4) == b"\x7fELF"


def stem_of(library: str) -> str:
    return library.partition(".so")[0]


def bundled_name(library: str) -> str:
    return library.replace(".so", "-lockstep.so") if stem_of(library) in RENAMED else library


def headers_of(tools: Toolchain, file: Path) -> str:
    return subprocess.check_output([tools.tool("objdump"), "-p", file], text=True)


def copy_library(tools: Toolchain, library: str, copy: Path) -> None:
    prefix = tools.simgrid if stem_of(library) == "libsimgrid" else tools.prefix
    data = (prefix / "lib" / library).read_bytes()
    if stem_of(library) == "libcrypto":
        # OpenSSL reads its configuration and the trusted authorities below the prefix. Debian has them in /usr/lib/ssl.
        old = os.fsencode(prefix)
        data = re.sub(re.escape(old) + b"[^\0]*",
                      lambda text: text[0].replace(old, b"/usr/lib").ljust(len(text[0]), b"\0"), data)
    copy.write_bytes(data)
    copy.chmod(0o755)
    tools.run(tools.tool("strip"), "--strip-unneeded", copy)
    if copy.name != library:
        tools.run("patchelf", "--set-soname", copy.name, copy)


def link_to_copies(tools: Toolchain, file: Path, folder: Path) -> None:
    """Makes the file load its libraries from the folder, and copies those that are not there yet."""
    headers = headers_of(tools, file)
    for version in re.findall(r"\bGLIBC_(\d+)\.(\d+)", headers):
        if tuple(map(int, version)) > GLIBC:
            raise Failure(f"{file} needs glibc {'.'.join(version)}; pin an older build of it in toolchain.txt")
    renamings = []
    for library in re.findall(r"NEEDED +(\S+)", headers):
        if library in OF_GLIBC:
            continue
        if stem_of(library) not in (*PACKAGES, "libsimgrid"):
            raise Failure(f"{file} loads {library}; check its licence, and add it to PACKAGES in {__file__}")
        copy = folder / bundled_name(library)
        if not copy.exists():
            copy_library(tools, library, copy)
            link_to_copies(tools, copy, folder)
        if copy.name != library:
            renamings += ["--replace-needed", library, copy.name]
    # Unlike a RUNPATH, an RPATH comes before LD_LIBRARY_PATH, which the modules of a cluster often set.
    path = f"$ORIGIN:$ORIGIN/{os.path.relpath(folder, file.parent)}"
    # Each call appends another copy of the symbol names, which take megabytes in the simulator.
    tools.run("patchelf", *renamings, "--force-rpath", "--set-rpath", path, file)


def bundle_libraries(tools: Toolchain, prefix: Path) -> None:
    """Completes an installation, which has its programs in bin and lib/lockstep."""
    folder = prefix / "lib/lockstep/libraries"
    shutil.copy(tools.prefix / "bin/zstd", folder.parent)
    programs = [file for file in sorted(prefix.rglob("*")) if is_elf(file)]
    folder.mkdir()
    for program in programs:
        link_to_copies(tools, program, folder)


def record_of(tools: Toolchain, package: str) -> dict[str, Any]:
    file, = tools.prefix.glob(f"conda-meta/{package}-[0-9]*.json")
    return dict(json.loads(file.read_text(encoding="utf-8")))


def licence_files(tools: Toolchain, package: str) -> list[Path]:
    record = record_of(tools, package)
    files = [*Path(record["extracted_package_dir"], "info/licenses").glob("*"),
             *(tools.prefix / file for file in record["files"] if file.startswith("share/licenses/"))]
    if "GCC-exception" in record["license"]:  # these packages have only the exception, and patchelf has the rest
        files += licence_files(tools, "patchelf")
    if not files and package != "libsqlite":
        raise Failure(f"micromamba's cache has no licence of {package}; delete {tools.work / 'toolchain.done'}")
    return files


def copy_licences(tools: Toolchain, folder: Path) -> None:
    rows = {"simgrid": "3.32, LGPL-2.1-only"}
    files = {"simgrid": [tools.simgrid_source / "COPYING", tools.simgrid_source / "LICENSE-LGPL-2.1"]}
    for package in {*PACKAGES.values(), *HEADER_ONLY}:
        rows[package] = "{version}, {license}".format_map(record_of(tools, package))
        files[package] = licence_files(tools, package)
    for package, texts in files.items():
        for text in texts:
            (folder / package).mkdir(parents=True, exist_ok=True)
            shutil.copy(text, folder / package)
    table = "\n".join(f"  {package} {rows[package]}" for package in sorted(rows))
    (folder / "NOTICE").write_text(NOTICE.format(table=table), encoding="utf-8")
