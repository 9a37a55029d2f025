"""Filters that give the role the rules of its files/member/services.py."""

import pathlib
import runpy
import typing

Json = dict[str, typing.Any]
RULES = runpy.run_path(str(pathlib.Path(__file__).resolve().parents[1] / "files/member/services.py"))


def refusals(services: list[str], config: Json, members: int) -> typing.Any:
    return RULES["refusals"](services, RULES["flattened"](config), members)


def settings(services: list[str], config: Json) -> typing.Any:
    return RULES["nested"](RULES["settings_for"](services, RULES["flattened"](config)))


class FilterModule:
    def filters(self) -> Json:
        return {"lockstep_refusals": refusals, "lockstep_service_settings": settings,
                "lockstep_ports": RULES["ports_for"], "lockstep_with_datagram_key": RULES["with_datagram_key"]}
