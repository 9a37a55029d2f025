#!/usr/bin/env python3
"""Makes this machine the member that /etc/lockstep/member.json describes; deploy/terraform writes that file.

Mounts its disk, makes its certificate, configures and starts its node, and has it vote. Each step looks before it acts,
so it does the same at every boot, and goes on where it was interrupted. It never founds a cluster.

Exit codes: 0 it votes, 75 not yet, 78 an operator must look.
"""

import http.client
import json
import pathlib
import ssl
import sys
import typing

from credentials import AUTHORITY, OWN, TOKENS, joining_key, provide_credentials
from disk import mount_disk
from enrolment import API_PORT, MONITOR_PORT, PEER_PORT, Json, entry, has_to_log_in, newest, next_change
from system import DATA, ETC, NotYet, Wrong, put, run, succeeds

DESCRIPTION, CONFIG = ETC / "member.json", ETC / "lockstepd.json"


class Description(typing.NamedTuple):
    id: int
    members: dict[int, str]  # the host at which the others reach each
    hosts: list[str]  # further ones, by which clients ask this one
    disk: str
    fetch_secret: list[str]  # a command that prints it
    settings: Json  # further keys of lockstepd.json


def read_description() -> Description:
    try:
        said = json.loads(DESCRIPTION.read_text(encoding="utf-8"))
        me = Description(**said | {"members": {int(n): host for n, host in said["members"].items()}})
    except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
        raise Wrong(f"{DESCRIPTION}: {error!r}; it is an object with {', '.join(Description._fields)}") from error
    if me.id not in me.members:
        raise Wrong(f"{DESCRIPTION}: members has no {me.id}")
    return me


def call(host: str, path: str, body: Json | None = None) -> tuple[int, Json]:
    """Status 0 where there is no answer."""
    trust = ssl.create_default_context(cafile=AUTHORITY)
    trust.check_hostname = False  # the authority signs members only, and this one is asked at the loopback address
    connection = http.client.HTTPSConnection(host, API_PORT, timeout=10 if body else 3, context=trust)
    try:
        connection.request("POST" if body else "GET", path, json.dumps(body) if body else None,
                           {"Authorization": f"Bearer {joining_key()}"})
        answer = connection.getresponse()
        return answer.status, json.load(answer)
    except (OSError, ValueError, http.client.HTTPException) as error:
        return 0, {"reason": str(error)}
    finally:
        connection.close()


def merged(ours: Json, theirs: Json) -> Json:
    both = {key for key in theirs if isinstance(ours.get(key), dict) and isinstance(theirs[key], dict)}
    return ours | theirs | {key: merged(ours[key], theirs[key]) for key in both}


def configuration(me: Description, joins_at: int | None) -> Json:
    own = entry(me.id, me.members[me.id])
    entrance: Json = {"members": [entry(*member) for member in sorted(me.members.items())]}
    if joins_at is not None:
        entrance = {"join": f"{me.members[joins_at]}:{API_PORT}", "join_as": f"{own['peer']}/{own['api']}"}
    ports = {"peer": PEER_PORT, "api": API_PORT, "monitor": MONITOR_PORT}
    listen = {name: f"0.0.0.0:{port}" for name, port in ports.items()}
    return merged({"id": me.id, "data": str(DATA), **entrance, "listen": listen | {"names": me.hosts},
                   "tls": {"certificate": str(OWN), "key": str(OWN), "authority": str(AUTHORITY)},
                   "https": {"enabled": True}, "admin": {"remote": True}}, me.settings)


def start_node(config: Json) -> None:
    """Again only where one of its files is younger than its start: a run before may have ended between the two."""
    is_new = put(CONFIG, "// Written at each boot from member.json.\n" + json.dumps(config, indent=2) + "\n")
    started = run("systemctl", "show", "--timestamp=unix", "--value", "--property=ExecMainStartTimestamp", "lockstepd")
    written = max(int(file.stat().st_mtime) for file in (CONFIG, OWN, AUTHORITY, TOKENS))
    is_current = not is_new and int(started.strip("@\n") or 0) >= written
    if not succeeds("systemctl", "start" if is_current else "restart", "lockstepd"):
        stays_down = succeeds("systemctl", "is-failed", "lockstepd")
        # The console may be all that the operator can read.
        log = run("journalctl", "--boot", "--unit=lockstepd", "--lines=10", "--output=cat")
        raise (Wrong if stays_down else NotYet)(f"the node does not start; its log ends with:\n{log}")


def host_of(me: Description, member: int) -> str:
    return "127.0.0.1" if member == me.id else me.members[member]


def views_of(me: Description, members: list[int]) -> dict[int, Json]:
    answers = {n: call(host_of(me, n), "/v1/members") for n in members}
    return {n: view for n, (status, view) in answers.items() if status == 200}


def enrol(me: Description) -> None:
    others = [n for n in me.members if n != me.id]
    views = views_of(me, others)
    # With the list alone a node adds itself nowhere; its own log then tells whether it is new, or was removed.
    joins_at = None
    if (DATA / "join_key").exists():
        joins_at = (None if (DATA / "joined").exists() else newest(views)) or min(others, default=me.id)
    start_node(configuration(me, joins_at))
    views |= views_of(me, [me.id])
    informed = newest(views)
    if informed is None or me.id not in views:
        raise NotYet("no member that answers knows a cluster; deploy.sh founds one")
    view, is_new = views[informed], views[me.id]["cluster_id"] is None
    if is_new and joins_at is None and has_to_log_in(me.id, view):
        start_node(configuration(me, informed))
        raise NotYet(f"it has joined at member {informed}")
    change = next_change(me.id, me.members, view)
    if change is not None:
        status, said = call(host_of(me, informed), "/v1/admin/members?forward=1", change)
        raise NotYet(f"asked for {json.dumps(change)}: {status} {said.get('reason', said.get('outcome'))}")


def main() -> int:
    try:
        me = read_description()
        mount_disk(pathlib.Path(me.disk))
        provide_credentials(me.id, [me.members[me.id], *me.hosts], me.fetch_secret)
        enrol(me)
    except (NotYet, OSError) as reason:
        print(f"not yet: {reason}")
        return 75
    except Wrong as reason:
        print(f"gives up: {reason}")
        return 78
    print(f"member {me.id} votes")
    return 0


if __name__ == "__main__":
    sys.exit(main())
