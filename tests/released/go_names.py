"""Has the Go compiler look up released names of the package `lockstep`, each with its type."""

import os
import pathlib
import re
import subprocess
import tempfile

PACKAGE = pathlib.Path(__file__).resolve().parents[2] / "sim/hosted/go/src/lockstep"
HEAD = """package probe

import (
    "encoding/json"
    . "lockstep"
    "math/rand"
    "time"
)

type M = Machine
type T = int

var _, _, _ = json.Valid, rand.New, time.Now
"""


def statement(entry, source):
    """Compiles only if the package has an entry such as `Node.Send func(NodeID, string, any)`."""
    path, _, kind = entry.partition(" ")
    name, _, member = path.partition(".")
    declared = re.search(rf"^(type|func) {name}\b(\[\w)?", source, re.M)
    name += f"{declared[2]}]" if declared and declared[2] else ""
    if kind.startswith("embeds "):
        member = kind = kind.removeprefix("embeds ")
    if member:
        return f"func _(x *{name}) {{ var _ {kind} = x.{member} }}"
    if kind == "struct" or f"\ntype {kind} struct" in source and kind[0].islower():  # or an alias of a private one
        return f"var _ = {name}{{}}"
    if declared and declared[1] == "type":
        return f"var _ = (*{kind})((*{name})(nil))"
    return f"var _ {kind} = {name}"


def missing(entries):
    source = "\n".join(file.read_text(encoding="utf-8") for file in PACKAGE.glob("*.go"))
    with tempfile.TemporaryDirectory(prefix="lockstep-go-") as folder:
        pathlib.Path(folder, "go.mod").write_text(
            f'module probe\ngo 1.19\nrequire lockstep v0.0.0\nreplace lockstep => "{PACKAGE}"\n')
        pathlib.Path(folder, "probe.go").write_text(HEAD + "".join(statement(one, source) + "\n" for one in entries))
        done = subprocess.run(["go", "build", "-gcflags=-e"], cwd=folder, capture_output=True, text=True,
                              env=os.environ | {"GOPROXY": "off", "GOFLAGS": "-buildvcs=false", "GO111MODULE": "on"})
    places = [int(line) - HEAD.count("\n") - 1 for line in re.findall(r"probe\.go:(\d+):", done.stderr)]
    if done.returncode and (not places or min(places) < 0):
        raise RuntimeError(f"go build failed before it looked up any name:\n{done.stderr}")
    return {entries[place] for place in places}
