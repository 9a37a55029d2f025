#!/usr/bin/env python3
"""Platform files of SimGrid: who stands on which host, what profiles change, and what is refused.

platforms.py PROGRAM

Real platforms are tried where ../shared has them. Exit 77 (skipped) without SimGrid.
"""

import json
import pathlib
import sys
import tempfile

sys.dont_write_bytecode = True
sys.path.insert(0, str(pathlib.Path(__file__).resolve().parent.parent / "cli"))

from ping import MS, messages_of  # noqa: E402
from support import ROOT, Checks, program_from_arguments  # noqa: E402

HEAD = """<?xml version='1.0'?>
<!DOCTYPE platform SYSTEM "https://simgrid.org/simgrid.dtd">
<platform version="4.1"><zone id="z" routing="Full">
<host id="n2" speed="1Gf"/> <host id="n10" speed="1Gf"/> <host id="n1" speed="1Gf"/>
"""
LINKS = """<link id="near" bandwidth="1GBps" latency="1ms"/>
<link id="far" bandwidth="1GBps" latency="50ms"/>
"""
ROUTES = """<route src="n2" dst="n10"><link_ctn id="near"/></route>
<route src="n2" dst="n1"><link_ctn id="far"/></route>
<route src="n10" dst="n1"><link_ctn id="far"/></route>
"""
TAIL = "</zone></platform>\n"
PUBLIC = ROOT.parent / "shared" / "data" / "public" / "platforms"


class Platforms:
    def __init__(self, program, folder):
        self.program, self.folder, self.checks = program, pathlib.Path(folder), Checks()

    def run(self, platform, *flags, nodes=3, network=None, **more):
        if isinstance(platform, str):
            (self.folder / "platform.xml").write_text(platform)
            platform = "platform.xml"
        path = self.folder / "scenario.json"
        path.write_text(json.dumps({
            "format": 1, "title": "t", "protocol": "bully", "nodes": nodes, "duration": "3 s",
            "config": {"heartbeat": "100 ms", "heartbeat_timeout": "2 s"},
            "network": {"platform": str(platform), **(network or {})}, **more}))
        return self.program.run("run", path, "--json", "--out", self.folder, *flags)

    def messages(self, *platform, **more):
        answer = self.run(*platform, **more)
        if not self.checks.that(answer.json().get("path"), "a run on a platform", answer):
            return []
        return messages_of(pathlib.Path(answer.json()["path"]) / "trace.ndjson")

    def refused(self, words, *platform, **more):
        answer = self.run(*platform, **more)
        line = answer.err.strip()
        self.checks.that(answer.code == 65 and "\n" not in line and words in line,
                         f"refused in one line with {words!r}", answer)

    def times(self, what, expected, found):
        """How long messages take between two nodes, to a whole millisecond."""
        took = {}
        for message in found:
            pair = "-".join(sorted((message.sender, message.to)))
            took.setdefault(pair, set()).add(message.took // MS)
        self.checks.equal(took, expected, what)


def check_places(platforms):
    whole = HEAD + LINKS + ROUTES + TAIL
    platforms.times("hosts are taken in the order of the file", {"n1-n2": {1}, "n1-n3": {50}, "n2-n3": {50}},
                    platforms.messages(whole))
    platforms.times("hosts are taken as they are named", {"n1-n2": {50}, "n1-n3": {1}, "n2-n3": {50}},
                    platforms.messages(whole, network={"hosts": ["n2", "n1", "n10"]}))
    platforms.refused("there is no host 'n3'; did you mean", whole, network={"hosts": ["n2", "n1", "n3"]})
    platforms.refused("3 hosts for 4 nodes", whole, nodes=4)


def check_profiles(platforms):
    (platforms.folder / "latency.profile").write_text("1 0.070\n2 0.090\n")
    (platforms.folder / "state.profile").write_text("1 0\n2 1\n")
    changed = LINKS.replace('latency="1ms"', 'latency="1ms" latency_file="latency.profile"')
    found = platforms.messages(HEAD + changed + ROUTES + TAIL, nodes=2)
    for since, until, expected in ((0, 1000, 1), (1000, 2000, 70), (2000, 3000, 90)):
        platforms.times(f"from {since} ms on a message takes {expected} ms", {"n1-n2": {expected}},
                        [one for one in found if since * MS < one.sent < until * MS])
    off = LINKS.replace('latency="1ms"', 'latency="1ms" state_file="state.profile"')
    platforms.refused("the link 'near' is switched off and on by a profile", HEAD + off + ROUTES + TAIL)
    host = HEAD.replace('id="n10"', 'id="n10" state_file="state.profile"')
    platforms.refused("the host 'n10' is switched off and on by a profile", host + LINKS + ROUTES + TAIL)
    platforms.checks.equal(platforms.run(host + LINKS + ROUTES + TAIL, network={"hosts": ["n1", "n2"]},
                                         nodes=2).code, 0, "… where a node stands on it")


def check_refusals(platforms):
    whole = HEAD + LINKS + ROUTES + TAIL
    missing = HEAD + LINKS + ROUTES.replace('src="n10"', 'src="n1"') + TAIL
    platforms.refused("no connecting path between n10 and n1", missing)
    wifi = LINKS.replace('latency="1ms"', 'latency="1ms" sharing_policy="WIFI"')
    platforms.refused("'near', between n2 and n10, is a wifi link", HEAD + wifi + ROUTES + TAIL)
    platforms.refused("unknown unit: parsecs", whole.replace("50ms", "50parsecs"))
    platforms.refused("Link not found: nowhere", whole.replace('_ctn id="near"', '_ctn id="nowhere"'))
    platforms.refused("Cannot open file 'no.profile'",
                      whole.replace('latency="1ms"', 'latency="1ms" latency_file="no.profile"'))
    platforms.refused("Unexpected character", "no platform")
    for key, value in (("latency", "100 ms"), ("bandwidth", "1 kbps")):
        platforms.refused(f"network.{key}: the platform file sets", whole, network={key: value})


def check_public(platforms):
    """Each runs, or says what is the matter with it."""
    cause = {"dogbone": "no connecting path between", "wrench_xrootd": "no connecting path between"}
    for path in sorted(PUBLIC.glob("*.xml")):
        nodes = 2 if path.stem == "small_platform_profile" else 3
        if path.stem in cause:
            platforms.refused(cause[path.stem], path, nodes=nodes)
        else:
            answer = platforms.run(path, nodes=nodes)
            platforms.checks.equal(answer.json().get("verdict"), "pass", f"{path.name} runs", answer)


def main():
    program = program_from_arguments("platforms.py PROGRAM")
    if not program.has_simgrid:
        print("skipped: this build has no SimGrid")
        return 77
    with tempfile.TemporaryDirectory() as folder:
        platforms = Platforms(program, folder)
        check_places(platforms)
        check_profiles(platforms)
        check_refusals(platforms)
        check_public(platforms)
    return platforms.checks.finish()


if __name__ == "__main__":
    sys.exit(main())
