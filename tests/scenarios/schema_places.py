"""Finds the parts of the scenarios' schema that apply to a key."""

from collections.abc import Iterator
from typing import Any

from json_text import Place

Schema = dict[str, Any]


def at(schema: Schema, place: Place) -> Any:
    node: Any = schema
    for step in place:
        node = node[step]
    return node


def is_home(node: Schema) -> bool:
    """Whether the object lists all of its keys. Other objects only narrow some keys down."""
    return "properties" in node and ("additionalProperties" in node or "patternProperties" in node)


def branches_of(node: Schema, protocol: str | None) -> tuple[str, ...]:
    condition = node.get("if", {})
    tested = condition.get("properties", {}).get("protocol", {}).get("const")
    if protocol is not None and tested is not None:
        return ("then",) if tested == protocol else ("else",)
    # A file with `extends` may leave its protocol out, and then the keys of all protocols apply.
    return ("else",) if protocol is not None and condition == {"required": ["extends"]} else ("then", "else")


def applying(schema: Schema, places: list[Place], protocol: str | None) -> list[Place]:
    """These places, and all that they refer to or branch into."""
    found = list(dict.fromkeys(places))
    for place in found:  # the list grows
        node = at(schema, place)
        if not isinstance(node, dict):
            continue
        more: list[Place] = [(*place, key, number) for key in ("allOf", "anyOf", "oneOf")
                             for number in range(len(node.get(key, [])))]
        more += [(*place, branch) for branch in branches_of(node, protocol) if branch in node]
        target = tuple(int(step) if step.isdigit() else step for step in node.get("$ref", "#").split("/")[1:])
        if target and target[0] in schema and target != ("definitions", "any_config"):
            more.append(target)
        found.extend(other for other in more if other not in found)
    return [place for place in found if isinstance(at(schema, place), dict)]


def objects_at(schema: Schema, steps: list[str], protocol: str | None) -> list[Place]:
    """The parts that apply to a path such as ["servers", "NODE", "disk"]. Capitals stand for any name."""
    places = applying(schema, [()], protocol)
    for step in steps:
        name = step.removesuffix("[]")
        inner: list[Place] = []
        for place in places:
            node = at(schema, place)
            if name.isupper():
                inner += [(*place, "patternProperties", pattern) for pattern in node.get("patternProperties", {})]
                inner += [(*place, "additionalProperties")] if "additionalProperties" in node else []
            elif name in node.get("properties", {}):
                inner.append((*place, "properties", name))
        places = applying(schema, inner, protocol)
        if name != step:
            places = applying(schema, [(*place, "items") for place in places if "items" in at(schema, place)], protocol)
    return places


def properties_in(node: Any, place: Place = ()) -> Iterator[Place]:
    """Every property that a scenario may have. Conditions and forbidden keys do not count."""
    if isinstance(node, list):
        for number, item in enumerate(node):
            yield from properties_in(item, (*place, number))
    elif isinstance(node, dict):
        for name, entry in node.get("properties", {}).items():
            if entry is not False:
                yield (*place, "properties", name)
                yield from properties_in(entry, (*place, "properties", name))
        for key, part in node.items():
            if key not in ("properties", "if", "default"):
                yield from properties_in(part, (*place, key))
