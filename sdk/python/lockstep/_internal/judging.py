"""Runs a check, and decides what its result means."""

from __future__ import annotations

import linecache
import traceback
import types
from typing import TYPE_CHECKING, Any, Iterator

from ..cluster import Cluster, Conflict
from .encoding import Convert, Json
from .outline import brief

if TYPE_CHECKING:
    from .interfaces import CheckedRun


def rule_name(name: str) -> str:
    return name.replace("_", " ")


def _as_bool(value: Any) -> bool | None:
    """Also accepts NumPy's bool."""
    return bool(value) if type(value).__name__ in ("bool", "bool_") else None


def _only_looks_true(result: Any) -> bool:
    holds_false = isinstance(result, (tuple, list, set)) and any(_as_bool(item) is False for item in result)
    return holds_false or callable(result) or isinstance(result, (Iterator, types.CoroutineType))


def _is_evidence(result: Any) -> bool:
    """Whether a result that is no bool, such as a set of common members, makes a check hold."""
    if getattr(result, "ndim", 0) or _only_looks_true(result):
        return False
    return bool(result) and result == result and not (isinstance(result, dict) and _only_looks_true([*result.values()]))


def _problem(name: str, result: Any, session: CheckedRun) -> str:
    """Describes the violation that a check's result stands for, or returns "" if the check holds."""
    if isinstance(result, str):
        return result
    is_pair = type(result) is tuple and len(result) == 2 and isinstance(result[1], str)
    value = result[0] if is_pair else result
    if (holds := _as_bool(value)) is not None:
        return "" if holds else (is_pair and result[1]) or "the check returned False"
    if not _is_evidence(value):
        return f"the check returned {brief(result)} of type {type(result).__name__}; return a bool, or use assert"
    session.warn(f"the check '{rule_name(name)}' returned a value of type {type(value).__name__}, which counts as "
                 "holding even if it lists offenders; return a bool, or use assert")
    return ""


def violation_of(name: str, check: Convert, cluster: Cluster[Any]) -> Json | None:
    try:
        result = check(cluster)
        if result is None or result is True or not (text := _problem(name, result, cluster._session)):
            return None
    except AssertionError as error:
        if not (text := error.args[0] if error.args and type(error.args[0]) is Conflict else str(error)):
            *_, (frame, line) = traceback.walk_tb(error.__traceback__)
            text = f"{linecache.getline(frame.f_code.co_filename, line, frame.f_globals).strip()} failed"
    if isinstance(text, Conflict) and cluster._session.traced:
        return {"rule": rule_name(name), "text": text, "notices": list(text.located(cluster))}
    return {"rule": rule_name(name), "text": text}


def violation_from(name: str, cluster: Cluster[Any], result: Any, error: AssertionError | None) -> Json | None:
    """As violation_of(), for a check that the native module has already run."""
    def repeat(cluster: Cluster[Any]) -> Any:
        if error is not None:
            raise error
        return result
    return violation_of(name, repeat, cluster)


def is_met(name: str, result: Any) -> bool:
    """Whether a coverage condition is true. Refuses a result that only looks true."""
    if _only_looks_true(result):
        raise TypeError(f"the @sometimes '{name}' returned a {type(result).__name__}; return a bool")
    return bool(result)
