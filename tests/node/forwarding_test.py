#!/usr/bin/env python3
"""Followers pass guarded writes and handovers to the elected leader: forwarding_test.py BUILD_FOLDER."""

import pathlib
import subprocess
import sys

sys.path.append(str(pathlib.Path(__file__).resolve().parent.parent / "ctl"))
from access_test import FIRST, MAKE_CERTIFICATES, add_token, ask_securely, client_of  # noqa: E402
from cluster import until  # noqa: E402
from guests_test import Full  # noqa: E402
from members_test import BEARER, founded, run_all  # noqa: E402
from node_test import ask, check  # noqa: E402

BED = "/v1/guarded/bed%207"


def check_at_follower(cluster, status, what, *request):
    """Repeats the request while the leader changes."""
    def attempt():
        leader = ask(cluster.api[1], "GET", "/v1/status", None, BEARER).json().get("leaders", {}).get("election")
        return leader and ask(cluster.api[leader % 3 + 1], *request).status == status
    check(until(attempt), what)


def check_open_and_closed(program, ctl_program, folder):
    with Full(program, ctl_program, folder) as cluster:
        founded(cluster)
        check_at_follower(cluster, 307, "an open cluster redirects", "POST", BED, "a")
        check_at_follower(cluster, 200, "unless it is asked to forward", "POST", BED + "?forward=1", "a")
        ward = add_token(cluster.api[1], "ward", write=["guarded/bed"])
        check_at_follower(cluster, 401, "a closed cluster needs a token", "POST", BED, "b")
        check_at_follower(cluster, 403, "that covers the key", "POST", "/v1/guarded/other", "b", ward)
        check_at_follower(cluster, 200, "a closed cluster forwards", "POST", BED, "c", ward)
        check_at_follower(cluster, 409, "with the fencing token", "POST", BED, "d", ward | {"Fencing-Token": "9999.0"})
        check_at_follower(cluster, 307, "but only once", "POST", BED, "c", ward | {"Lockstep-Forwarded": "1"})
        check(until(lambda: ask(cluster.api[1], "GET", BED, None, BEARER).body == b"c"), "the value arrives")
        check_at_follower(cluster, 200, "a deletion is forwarded", "DELETE", BED, None, ward)
        check_at_follower(cluster, 404, "and takes effect", "GET", BED, None, BEARER)


def check_one_address(program, ctl_program, folder):
    with Full(program, ctl_program, folder, more=["--advertise", "http://127.0.0.1:1"]) as cluster:
        check_at_follower(cluster, 200, "behind one address, a write is forwarded", "POST", BED, "a")
        check_at_follower(cluster, 202, "and so is a handover", "POST", "/v1/admin/hand_over", None, BEARER)


def check_https(program, ctl_program, folder):
    keys = folder / "certificates"
    subprocess.run([MAKE_CERTIFICATES, keys, *(f"{n}=127.0.0.1" for n in "123"), "9"], check=True, capture_output=True)
    cluster = Full(program, ctl_program, folder, more=["--https.enabled", "--auth.first_token", FIRST])
    cluster.words = lambda node: [
        *cluster.words_of(node), "--tls.certificate", keys / f"node-{node}.pem", "--tls.key", keys / f"node-{node}.key",
        "--tls.authority", keys / "authority.pem", "--https.client_authority", keys / "authority.pem"]
    with cluster:
        client = client_of(keys)
        check(until(lambda: all(ask_securely(client, place, "POST", BED).status == 200
                                for place in cluster.api.values())), "every member takes a write over HTTPS")


if __name__ == "__main__":
    sys.exit(run_all(check_open_and_closed, check_one_address, check_https))
