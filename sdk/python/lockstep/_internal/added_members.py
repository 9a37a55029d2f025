"""Members that Machine has gained since its first release. An older protocol may use their names for something else."""

import dataclasses
import inspect
import sys
import typing
from typing import Any, Callable, Generic, TypeVar

_T = TypeVar("_T")
_Method = TypeVar("_Method", bound=Callable[..., object])
_ABSENT = dataclasses.MISSING  # a dataclass does not take this value for the default of a field


def _forwarded(machine: Any, name: str) -> Any:
    try:
        return machine.__getattr__(name)
    except Exception:  # an unknown name may also cause a KeyError, or a RecursionError before __init__ has finished
        return _ABSENT


class AddedMember(Generic[_T]):
    """Gives way to the protocol's own member of that name, even if a later base class or __getattr__ supplies it."""

    def __set_name__(self, home: Any, name: str) -> None:
        self.home, self.name = home, name

    def __get__(self, machine: Any, owner: type) -> _T:
        bases = owner.__mro__
        if bases[-2] is not self.home and any(self.name in vars(base) for base in bases[bases.index(self.home) + 1:]):
            return typing.cast(_T, getattr(super(self.home, owner if machine is None else machine), self.name))
        if machine is not None and hasattr(owner, "__getattr__"):
            own = _forwarded(machine, self.name)
            # Some __getattr__ methods have a default answer for every name.
            if own is not _ABSENT and own.__class__ is not _forwarded(machine, "no_such_member").__class__:
                return typing.cast(_T, own)
        return typing.cast(_T, self.value(machine, owner))

    def value(self, machine: Any, owner: type) -> Any:
        """Lockstep's own meaning of the name. `machine` is None if the member is read from the class."""
        raise NotImplementedError

    if typing.TYPE_CHECKING:
        def __set__(self, machine: Any, value: Any) -> None: ...


class FromScenario(AddedMember[_T]):
    """An attribute whose value depends on the node's place in the scenario."""

    def value(self, machine: Any, owner: type) -> Any:
        if machine is not None:
            return machine._lockstep.session.place(machine, self.name)
        # The class has no value, so getattr(cls, "region", default) must return the default. But dir(cls) lists the
        # name, so a loop over that list must not fail. Only the first kind of caller spells the name out.
        if self.name in sys._getframe(2).f_code.co_consts:
            raise AttributeError(f"the class {owner.__name__} has no attribute '{self.name}'; read it from a node")
        return _ABSENT


class _AddedMethod(AddedMember[Any]):
    def __init__(self, method: Any) -> None:
        self.method, self.__doc__ = method, method.__doc__

    def value(self, machine: Any, owner: type) -> Any:
        return self.method.__get__(machine, owner)


def added_method(method: _Method) -> _Method:
    """Makes a method an AddedMember."""
    return typing.cast(_Method, _AddedMethod(method))


def expose_hidden_setters(owner: type, home: type) -> None:
    """An AddedMember sees no assignment. So `owner` takes over each property or slot of a later base that one hides."""
    later = owner.__mro__[owner.__mro__.index(home) + 1:]
    for name, member in vars(home).items():
        if isinstance(member, AddedMember) and inspect.getattr_static(owner, name) is member:
            hidden = next((vars(base)[name] for base in later if name in vars(base)), None)
            if inspect.isdatadescriptor(hidden):
                setattr(owner, name, hidden)
