"""What a list of services needs, according to services.json. Cloud machines, Ansible and Compose use this module.

Terraform's module `services` and the Helm chart apply the same rules to the same table in their own languages, and
tests/deploy/agreement.py compares them. Settings are flat here: {"election.quorum": "majority"}.

This module and its table are in the Ansible role, because users copy the role into their own projects.
deploy/member/services.py and deploy/services.json are links to them.
"""

import hashlib
import hmac
import json
import pathlib
import re
import typing

Json = dict[str, typing.Any]
TABLE: Json = json.loads((pathlib.Path(__file__).resolve().parent.parent / "services.json").read_text(encoding="utf-8"))


def flattened(config: Json) -> Json:
    """A configuration file has two levels of keys. Anything below them is a value."""
    flat = {key: value for key, value in config.items() if not isinstance(value, dict)}
    return flat | {f"{outer}.{key}": value for outer, inner in config.items() if isinstance(inner, dict)
                   for key, value in inner.items()}


def nested(settings: Json) -> Json:
    config: Json = {}
    for name, value in settings.items():
        outer, key = name.split(".")
        config.setdefault(outer, {})[key] = value
    return config


def refusals(services: list[str], settings: Json, members: int) -> list[str]:
    """Why a cluster with these services, the user's settings and this many members cannot work."""
    known = ", ".join(sorted(TABLE))
    if not isinstance(services, list):
        return [f"the services must be a list; choose from {known}"]
    found = [f'"{name}" is not a service; choose from {known}' for name in services if name not in TABLE]
    if "store" not in services:
        found.append("every cluster runs the store; add store to the services")
    for name in (name for name in TABLE if name in services):
        found += [f"the setting {key} turns off the service {name}; remove one of them"
                  for key, off in TABLE[name]["off"].items() if str(settings.get(key)) == off]
        found += [f"the service {name} sets {key} itself; remove that setting"
                  for key in TABLE[name]["reserved"] if key in settings]
    quorum, faulty = settings.get("election.quorum", "off"), str(settings.get("election.f", 1))
    if quorum != "off" and "election" not in services and "election.secret" not in settings:
        found.append("the setting election.quorum needs signing keys; add election to the services")
    # lockstepd reports a value that is not a number.
    if quorum == "byzantine" and faulty.isdecimal() and members < 3 * int(faulty) + 1:
        found.append(f"a byzantine quorum with election.f = {faulty} needs {3 * int(faulty) + 1} members, and there "
                     f"are {members}; add members, or set election.quorum to majority")
    return found


def settings_for(services: list[str], settings: Json) -> Json:
    """What the services add to the user's settings, except for the paths of the election's keys."""
    added: Json = {}
    for name in services:
        added |= TABLE[name]["settings"]
        if settings.get("raft.profile") == "wan":
            added |= TABLE[name]["wan_settings"]
    if "groups.shards" in settings:
        added.pop("groups.count", None)
    return {key: value for key, value in added.items() if key not in settings}


def ports_for(services: list[str]) -> list[Json]:
    return [port for name in TABLE if name in services for port in TABLE[name]["ports"]]


def derived_secret(admin_token: str, purpose: str) -> str:
    """The same on every member, so existing clusters need no further secret."""
    return hmac.new(admin_token.encode(), purpose.encode(), hashlib.sha256).hexdigest()


def with_datagram_key(variables: str) -> str:
    """Adds the key for heartbeats over UDP to a file of variables, unless the file has one or has no admin token."""
    token = re.search(r"^LOCKSTEP_ADMIN_TOKEN=(\S+)", variables, re.M)
    if not token or re.search(r"^LOCKSTEP_DATAGRAM_KEY=", variables, re.M):
        return variables
    return f"{variables.rstrip()}\nLOCKSTEP_DATAGRAM_KEY={derived_secret(token[1], 'datagram_key')}\n"
