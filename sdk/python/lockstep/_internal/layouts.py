"""Describes dataclasses and annotations as plain tuples, from which the native module encodes and decodes values.

Each shape corresponds to a converter of encoding.py. sim/hosted/child/native/layout.hpp reads the tuples.
"""

from __future__ import annotations

import abc
import dataclasses
import enum
import sys
import types
import typing
from typing import Any

from .encoding import SCALARS, Codec, codec_of, is_unconverted, optional_of

Shape = tuple[Any, ...]

# The first item of a shape. The comments name its other items.
(_SAME,  # the types that Codec.accepts is sure to accept, or None for all
 _RECORD,  # the dataclass
 _OPTIONAL,  # the shape of a value that is not None
 _CHOICE,  # the dataclasses by name
 _LIST, _TUPLE, _SET, _FROZENSET,  # the shape of the items
 _FIXED,  # the shape of each item
 _MEMBERS,  # the shape of the values
 _PAIRS,  # the shapes of the keys and of the values
 _BYTES,
 _ENUMERATION,  # the members by name
 ) = range(13)
_COLLECTIONS = {list: _LIST, tuple: _TUPLE, set: _SET, frozenset: _FROZENSET}


def _accepted_types(hint: Any) -> tuple[type, ...] | None:
    if hasattr(hint, "__supertype__"):
        return _accepted_types(hint.__supertype__)
    if hint is Any or hint is object:
        return None
    if typing.get_origin(hint) in (typing.Union, types.UnionType):
        return tuple(kind for option in typing.get_args(hint) for kind in _accepted_types(option) or ())
    return (float, int) if hint is float else (hint,) if isinstance(hint, type) and hint in SCALARS else ()


def _shape_of(hint: Any) -> Shape:
    origin, arguments = typing.get_origin(hint) or hint, typing.get_args(hint)
    if hasattr(hint, "__supertype__"):
        return _shape_of(hint.__supertype__)
    if is_unconverted(hint):
        return _SAME, _accepted_types(hint)
    if origin is bytes:
        return (_BYTES,)
    if dataclasses.is_dataclass(origin):
        return _RECORD, origin
    if isinstance(origin, enum.EnumMeta):
        if type(origin) is not enum.EnumMeta or [one for one in hint.__mro__ if "name" in vars(one)] != [enum.Enum]:
            raise TypeError(f"{hint} may name its members in its own way")
        return _ENUMERATION, dict(hint.__members__)
    if origin in (typing.Union, types.UnionType):
        if type(None) in arguments:
            return _OPTIONAL, _shape_of(optional_of(hint))
        return _CHOICE, {option.__name__: option for option in arguments}
    parts = [_shape_of(argument) for argument in arguments if argument is not ...] or [_shape_of(Any)]
    if origin is dict:
        return (_MEMBERS, parts[-1]) if arguments[:1] == (str,) else (_PAIRS, parts[0], parts[-1])
    if len(parts) > 1 and origin is not tuple:
        raise TypeError(f"{hint} is decoded as a tuple")
    return (_FIXED, *parts) if len(parts) > 1 else (_COLLECTIONS[origin], parts[0])


def _only_stores_fields(codec: Codec) -> bool:
    """Whether calling the class runs only the __init__ that `dataclass` has written, which assigns each field."""
    kind, names = codec.kind, list(codec.encoders)
    owner = next(base for base in kind.__mro__ if "__dataclass_fields__" in vars(base))
    code, options = getattr(kind.__init__, "__code__", None), owner.__dataclass_params__
    if code is None or code.co_filename != "<string>" or kind.__init__ is not vars(owner).get("__init__"):
        return False
    defaults = [vars(base)[name] for base in kind.__mro__ for name in names if name in vars(base)]
    return (options.init and names == [name for name, field in owner.__dataclass_fields__.items()
                                       if "ClassVar" not in str(field.type)]
            and not any(hasattr(kind, hook) for hook in ("__post_init__", "__del__"))
            and type(kind) in (type, abc.ABCMeta) and kind.__new__ is object.__new__
            and (options.frozen or kind.__setattr__ is object.__setattr__)
            and all(isinstance(one, types.MemberDescriptorType) or not hasattr(one, "__set__") for one in defaults))


def _layout_of(kind: Any) -> Shape | None:
    """The name in the step protocol, the class's name, two flags, and then the name and the shape of each field."""
    codec = codec_of(kind)
    names = [kind.__name__, *codec.encoders]
    if any("__class__" in vars(base) for base in kind.__mro__[:-1]) or not all(
            name.isascii() and name.isidentifier() for name in names):
        return None
    fields = [part for field, hint in codec.fields for part in (sys.intern(field.name), _shape_of(hint))]
    return codec.name, kind.__name__, bool(_only_stores_fields(codec)), codec.copies_plainly, *fields


class Layouts(dict[type, Shape | None]):
    """The layout of each class, or None if only plain Python handles its instances."""

    def __missing__(self, kind: type) -> Shape | None:
        try:
            self[kind] = _layout_of(kind) if dataclasses.is_dataclass(kind) else None
        except TypeError:  # plain Python reports it, if it is an error there too
            self[kind] = None
        return self[kind]


layouts = Layouts()  # of the latest load
