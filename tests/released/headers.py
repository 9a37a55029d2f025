"""The table of public headers."""

import pathlib

TABLE = pathlib.Path(__file__).resolve().parents[2] / "tools/cmake/public_headers.txt"
# For each public path, the headers of the source tree that provide its declarations.
SOURCES = {path: moved or [path] for path, *moved in map(str.split, TABLE.read_text(encoding="utf-8").splitlines())
           if path != "#"}


def installed_by(release):
    names = pathlib.Path(__file__).parent / "data" / release / "interface.txt"
    lines = names.read_text(encoding="utf-8").splitlines()
    return {line.removeprefix("header\t") for line in lines if line.startswith("header\t")}
