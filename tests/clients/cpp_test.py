#!/usr/bin/env python3
"""Runs the C++ client's tests that need no stand-in against three members: cpp_test.py BUILD_FOLDER."""

import pathlib
import subprocess
import sys
import tempfile

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from checks import check, verdict  # noqa: E402
from cluster import Cluster, Ctl, environment, until  # noqa: E402


def main():
    build = pathlib.Path(sys.argv[1])
    words = ["--raft.watch_bytes", "1000000"]
    with tempfile.TemporaryDirectory() as name, \
            Cluster(build / "lockstepd", pathlib.Path(name), words=lambda node: words) as cluster:
        ctl = Ctl(build / "lockstepctl", cluster.api.values())
        if not until(lambda: ctl("list").code == 0):
            sys.exit(f"the cluster does not answer: {cluster.log(1)}")
        code = subprocess.call([build / "tests/node_client_tests", "--test-suite=any cluster"],
                               env=environment({"TEST_SERVERS": ctl.servers}))
        check(code == 0, "the tests of the client pass", f"exit {code}")
    return verdict()


if __name__ == "__main__":
    sys.exit(main())
