#!/usr/bin/env python3
"""An example: starts lockstepd from an environment that lists the URLs of each group, in place of its own keys.

from_urls.py [LOCKSTEPD [FLAG…]]

  SHARDS_CONFIG_JSON   {"events_a_m": ["http://host:8801", …], …}; or SHARD_EVENTS_A_M, SHARD_EVENTS_N_Z, SHARD_GROUPS
                       and SHARD_USERS, with commas. The same for all who found the cluster
  NODE_URL             this process, where clients reach it; other nodes reach it 1000 ports higher
  SHARD_NAME           with COORD_URL: it registers there as a further replica of that group, as member NODE_ID
  DATA                 its folder; ./data without it

Who is in none of the lists and has no SHARD_NAME is a coordinator. Those two need LOCKSTEP_ADMIN_TOKEN.
"""

import json
import os
import sys
import urllib.parse

FIRST_KEYS = {"events_a_m": "", "events_n_z": "events/n", "groups": "groups/", "users": "users/"}
IN_SPANISH = {"eventos_a_m": "events_a_m", "eventos_n_z": "events_n_z", "grupos": "groups", "usuarios": "users"}


def api_of(url: str) -> str:
    return urllib.parse.urlsplit(url.strip()).netloc


def addresses_of(url: str) -> str:
    host, port = api_of(url).rsplit(":", 1)
    return f"{host}:{int(port) + 1000}/{host}:{port}"


def flags_for(given: dict[str, str]) -> list[str]:
    lists: dict[str, list[str]] = json.loads(given.get("SHARDS_CONFIG_JSON", "{}"))
    for group in FIRST_KEYS:
        if urls := given.get(f"SHARD_{group.upper()}"):
            lists[group] = urls.split(",")
    own, data = addresses_of(given["NODE_URL"]), given.get("DATA", "data")
    if "COORD_URL" in given and "SHARD_NAME" in given:
        group = given["SHARD_NAME"].lower()
        return ["--id", given["NODE_ID"], "--data", data, "--join", api_of(given["COORD_URL"]), "--join_as", own,
                "--groups.hold", IN_SPANISH.get(group, group)]
    nodes = sorted({addresses_of(url) for urls in lists.values() for url in urls})
    if own not in nodes:
        return ["--coordinator", "--join", api_of(lists["events_a_m"][0]), "--join_as", own]
    ids = {node: str(number) for number, node in enumerate(nodes, 1)}
    members = (f"{group}={'+'.join(ids[addresses_of(url)] for url in urls)}" for group, urls in sorted(lists.items()))
    return ["--id", ids[own], "--data", data, "--members", ",".join(f"{ids[node]}={node}" for node in nodes),
            "--groups.shards", ",".join(f"{first}={group}" for group, first in FIRST_KEYS.items() if group in lists),
            "--groups.members", ",".join(members)]


def main() -> int:
    program, *more = sys.argv[1:] or ["lockstepd"]
    try:
        flags = flags_for(dict(os.environ))
    except (KeyError, IndexError, ValueError) as error:
        print(f"from_urls: missing or wrong: {error}\n\n{__doc__}", file=sys.stderr)
        return 78
    os.execvp(program, [program, *flags, *more])


if __name__ == "__main__":
    sys.exit(main())
