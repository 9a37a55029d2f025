"""Changes one member of a JSON text, and keeps the layout of everything else."""

import json
import re

Place = tuple[str | int, ...]  # the keys and indexes that lead to a value

DECODER = json.JSONDecoder()
SEPARATORS = re.compile(r"[\s,:]*")


def next_token(text: str, at: int) -> int:
    separators = SEPARATORS.match(text, at)
    return separators.end() if separators else at


def spans_in(text: str, begin: int) -> dict[str | int, tuple[int, int]]:
    """Where each value is in the object or list that starts at `begin`."""
    spans: dict[str | int, tuple[int, int]] = {}
    at = next_token(text, begin + 1)
    while text[at] not in "]}":
        key: str | int = len(spans)
        if text[begin] == "{":
            key, end = DECODER.raw_decode(text, at)
            at = next_token(text, end)
        spans[key] = (at, DECODER.raw_decode(text, at)[1])
        at = next_token(text, spans[key][1])
    return spans


def with_member(text: str, place: Place, name: str, value: object) -> str:
    """Sets a member of the object at `place`. A new member comes last, or first if each has its own line."""
    begin = 0
    for step in place:
        begin = spans_in(text, begin)[step][0]
    spans = spans_in(text, begin)
    written = json.dumps(value, ensure_ascii=False)
    if name in spans:
        return text[:spans[name][0]] + written + text[spans[name][1]:]
    member = f"{json.dumps(name)}: {written}"
    indent = text[begin + 1:next_token(text, begin + 1)]
    if "\n" in indent and spans:
        return f"{text[:begin + 1]}{indent}{member},{text[begin + 1:]}"
    end = max((end for _, end in spans.values()), default=begin + 1)
    return text[:end] + (", " if spans else "") + member + text[end:]
