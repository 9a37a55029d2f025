"""Seeded random dataclasses, and values for them that are mostly right and sometimes very wrong."""

import collections
import dataclasses
import enum
import typing
from typing import Any, Literal, Optional

from lockstep import NodeId


class Colour(enum.Enum):
    RED = 1
    GRÜN = 2
    CRIMSON = 1


class Level(enum.IntEnum):
    LOW = 0


class Text(str):
    pass


Pair = collections.namedtuple("Pair", "first second")
SCALARS = {
    int: [0, 1, -1, 7, 2**31, 2**63 - 1, -2**63, 2**63, -2**63 - 1, 10**30], NodeId: [1, 2], bool: [True, False],
    str: ["", "a", "x y", 'q"\\', "\n\x00\x7f", "é😀", "\ud800", "],}", "null"], bytes: [b"", b"\x00\xff\x80a"],
    float: [0.0, -0.0, 0.1, 1e300, 1e-7, 1e16, 3], Colour: list(Colour), Level: [Level.LOW], Literal["a", 1]: ["a", 1],
    int | None: [None, 5], int | str: [1, "1"]}
ODD = [None, True, 5, "a", b"b", 1.5, float("nan"), float("inf"), [], (), {}, set(), [1, [2, (3,)]], {"a": {"b": None}},
       {1: 2}, {"a": 1, None: 2, 1.5: 3}, {(1, 2): 3}, {3, 1, 2}, Text("t"), Level.LOW, Colour.RED, Pair(1, 2),
       collections.OrderedDict(b=1, a=2), collections.Counter("aab"), collections.deque([1]), bytearray(1), range(2)]


def note_construction(self):
    object.__setattr__(self, "constructed", True)


class Generator:
    def __init__(self, random):
        self.random = random
        self.count = 0

    def hint(self, depth, hashable=False):
        def inner(hashable=hashable):
            return self.hint(depth + 1, hashable)
        if depth > 2 or self.random.random() < 0.45:
            return self.random.choice([*SCALARS, *([] if hashable else [Any, object, list, dict, tuple])])
        forms = [lambda: tuple[inner(), ...], lambda: tuple[inner(), inner()], lambda: frozenset[inner(True)],
                 lambda: Optional[self.dataclass(depth + 1, hashable)], lambda: self.dataclass(depth + 1, hashable),
                 lambda: self.dataclass(depth + 1, hashable) | self.dataclass(depth + 1, hashable)]
        if not hashable:
            forms += [lambda: list[inner()], lambda: set[inner(True)], lambda: dict[str, inner()],
                      lambda: dict[inner(True), inner()], lambda: list[inner()] | None]
        return self.random.choice(forms)()

    def dataclass(self, depth=0, hashable=False):
        def sometimes():
            return self.random.random() < 0.12
        self.count += 1
        names = self.random.sample(["a", "ab", "b", "value", "é" if sometimes() else "e"], self.random.randrange(4))
        fields = [(name, self.hint(depth, hashable)) for name in names]
        fields += [("default", int, 3)] * sometimes()
        fields += [("hidden", int, dataclasses.field(default=0, init=False))] * sometimes()
        namespace = {"__post_init__": note_construction} if sometimes() else {}
        return dataclasses.make_dataclass(f"Kind{self.count}", fields, namespace=namespace, kw_only=sometimes(),
                                          frozen=hashable or sometimes(), slots=not namespace and sometimes())

    def odd(self):
        shared, cycle, deep = [1], [], []
        cycle.append(cycle)
        for _ in range(self.random.choice([40, 70])):
            deep = [deep]
        return self.random.choice([*ODD, [shared, shared], cycle, deep])

    def value(self, hint, oddness):
        """`oddness` is the probability with which each part ignores its annotation."""
        origin, parts = typing.get_origin(hint) or hint, typing.get_args(hint) or (Any, Any)
        if self.random.random() < oddness:
            return self.odd()
        if hint in (Any, object):
            return self.random.choice([None, 1, "a", [1, "b"], {"k": [0.5]}])
        if hint in SCALARS:
            return self.random.choice(SCALARS[hint])
        if dataclasses.is_dataclass(hint):
            return hint(**{field.name: self.value(field.type, oddness) for field in dataclasses.fields(hint)
                           if field.init})
        if origin not in (list, tuple, set, frozenset, dict):
            option = self.random.choice(parts)
            return None if option is None.__class__ else self.value(option, oddness)
        if origin is tuple and parts[-1] is not ... and hint is not tuple:
            return tuple(self.value(part, oddness) for part in parts)
        size = self.random.randrange(4)
        if origin is dict:
            return {self.value(parts[0] if hint is not dict else int, 0): self.value(parts[1], oddness)
                    for _ in range(size)}
        return origin(self.value(parts[0], oddness if origin in (list, tuple) else 0) for _ in range(size))

    def damaged(self, text):
        place = self.random.randrange(len(text))
        insertion = self.random.choice(["", "", " ", "0", "-", ".5", '"', "\\", ",", "]", "}", "null", ',"a":1', "\n"])
        return text[:place] + insertion + text[place + self.random.randrange(3):]


def structure(value, seen):
    """Equal only for values with the same types, order, attributes and shared parts."""
    if type(value) not in (list, tuple, set, frozenset, dict) and not dataclasses.is_dataclass(value):
        return type(value), repr(value)
    if type(value) not in (tuple, frozenset):
        if id(value) in seen:
            return seen[id(value)][0]
        seen[id(value)] = (len(seen), value)
    if dataclasses.is_dataclass(value):
        items = vars(value).items() if hasattr(value, "__dict__") else [
            (name, getattr(value, name, None)) for name in value.__slots__]
    else:
        items = value.items() if type(value) is dict else value
    return type(value), [structure(item, seen) for item in items]
