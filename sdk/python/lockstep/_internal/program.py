"""Loads a protocol's file, and passes each command to the part that answers it."""

from __future__ import annotations

import ast
import functools
import importlib.machinery
import inspect
import os
import sys
import traceback
import types
import typing
from typing import TYPE_CHECKING, Any, Callable

from ..adapters import Library
from ..services import Service
from . import determinism, native, registry
from .byzantine_parts import AdversaryHost, answer_stakes
from .check_lookup import require_callable_checks, require_effective_asserts, require_executed_decorators
from .declarations import Review
from .description import describe, describe_uses
from .encoding import Codec, Json, codec_of, dumps, known_codecs, scan
from .fingerprint import Refused
from .inspector import Inspector
from .layouts import layouts
from .origins import PROTOCOL_MODULES, is_library_file
from .protocol import Protocol
from .registry import Decorated
from .search import SearchSession
from .session import Call

if TYPE_CHECKING:
    from .debugger import Debugger
    from .isolation import Isolation
    from .reuse import Loader

_FREQUENT: dict[str, Callable[[SearchSession, Json], Json | str | None]] = {
    name: getattr(SearchSession, "op_" + name) for name in ("step", "create", "observe", "destroy", "check")}


class _ProtocolLoader(importlib.machinery.SourceFileLoader):
    """Compiles the file once, with its asserts, and neither reads nor writes bytecode."""

    @functools.cached_property
    def code(self) -> types.CodeType:
        compiled: types.CodeType = compile(self.get_data(self.path), self.path, "exec", dont_inherit=True, optimize=0)
        return compiled

    def get_code(self, fullname: str) -> types.CodeType:
        return self.code


class Program:
    """The parts that only some runs need are imported on first use."""

    def __init__(self, path: str, call: Call) -> None:
        self.path = path
        self.call = call
        self.folder = os.path.join(os.path.dirname(path), "")
        self.source = _ProtocolLoader("__protocol__", path)
        self.session: SearchSession | None = None
        self.adversary: AdversaryHost | None = None
        self.decorated: list[Decorated] = []  # by the latest load()
        self.runs = 0
        self.trees: dict[str, ast.Module] = {}  # by file, from describe()

    @functools.cached_property
    def service(self) -> Service:
        """The model keeps no state here, so one load serves all runs."""
        return typing.cast(Service, getattr(self.load().machine, "service"))

    @functools.cached_property
    def requests(self) -> dict[str, tuple[Codec, str]]:
        return self.load().handlers["on_request"]

    def validate(self, command: Json) -> Json:
        """Checks the types in a request that a client has sent to a real node."""
        codec, _ = self.requests[command["type"]]
        if codec.accepts(command["body"]):
            return {}
        fields = ", ".join(f"{field.name}: {inspect.formatannotation(hint)}" for field, hint in codec.fields)
        return {"problem": f"the arguments do not fit {codec.kind.__name__}({fields}); correct their types"}

    @functools.cached_property
    def debugger(self) -> Debugger:
        from .debugger import Debugger
        return Debugger(lambda name: self.call(name, '"debugger":"pdb"'))

    def imports(self) -> dict[str, str]:
        """The modules that were imported from the protocol's folder, with their relative paths."""
        files = {name: getattr(module, "__file__", None) or "" for name, module in list(sys.modules.items())}
        return {name: file[len(self.folder):] for name, file in files.items()
                if file.startswith((f"{self.folder}{name.split('.')[0]}/", f"{self.folder}{name}.py"))
                and not is_library_file(file)}

    def load(self) -> Protocol:
        """Executes the file again, so that no global variable carries over."""
        for name in {*self.imports(), *(name for check in self.decorated for name in check.importers)} - {"__main__"}:
            package, _, last = name.rpartition(".")
            if sys.modules.pop(name, None) and package in sys.modules:
                vars(sys.modules[package]).pop(last, None)  # or `from package import checks` would not import again
        registry.decorated = self.decorated = []
        registry.ready_made.clear()
        codec_of.cache_clear()
        known_codecs.clear()
        layouts.clear()
        module = sys.modules["__protocol__"] = types.ModuleType("__protocol__")
        module.__file__ = self.path
        self.source.exec_module(module)
        registry.decorated = None
        return Protocol(module, self.decorated)

    def describe(self) -> Json:
        """Also looks for checks that cannot work, which is too slow to repeat for each run."""
        protocol = self.load()
        require_callable_checks(protocol.checks)
        imports = sorted(self.imports().values())
        if os.path.basename(self.path) in imports:
            raise TypeError("another module imports the protocol's file, which defines all its types twice; move "
                            "the shared types into a module of their own")
        files = {self.path, *(self.folder + name for name in imports), *(check.file for check in self.decorated)}
        if sys.flags.optimize and len(files) > 1:
            raise RuntimeError("python3 runs with -O, which removes the asserts of imported modules; drop that flag")
        trees = self.trees
        trees.clear()
        for file in sorted(file for file in files if file.lower().endswith(".py") and os.path.isfile(file)):
            with open(file, "rb") as source:
                trees[file] = tree = ast.parse(source.read(), file)
            require_effective_asserts(tree, file)
            if file == self.path:  # an imported module may offer more checks than this protocol uses
                require_executed_decorators(tree, file, {check.line for check in self.decorated if check.file == file})
        warnings = Review(protocol, trees).run() + [check.warning for check in self.decorated if check.warning]
        return describe(protocol) | describe_uses(protocol, trees.values()) | {"imports": imports, "warnings": warnings}

    @functools.cached_property
    def isolation(self) -> Isolation:
        from .isolation import Isolation
        return Isolation(self)

    @functools.cached_property
    def loader(self) -> Loader:
        from .reuse import Loader
        return Loader(self.load, lambda: ({name: sys.modules[name] for name in ("__protocol__", *self.imports())},
                                          [check.function for check in self.decorated]),
                      lambda: not self.isolation.op_variables({})["may_share"])

    def fresh_protocol(self) -> Protocol:
        """As load(), but faster in a series of runs."""
        if self.runs < 2 and not native.is_hosted():
            return self.load()
        protocol: Protocol = self.loader.fresh()
        return protocol

    def respond(self, line: bytes) -> str:
        """Answers a line of the step protocol. steps.cpp has the native twin for short steps."""
        try:
            answer = self.answer(scan(line.decode(), 0)[0])
            text = answer if isinstance(answer, str) else dumps(answer or {})
        except BaseException as error:
            text = self.failure(error)
        return self.with_warnings(text) if self.session and self.session.warnings else text

    def failure(self, error: BaseException) -> str:
        if isinstance(error, MemoryError) and native.is_hosted():
            raise error  # the worker ends, and a child process gets a memory limit of its own
        return dumps({"refused": str(error)} if isinstance(error, Refused) else self.report(error))

    def with_warnings(self, answer: str) -> str:
        assert self.session
        warnings, self.session.warnings = self.session.warnings, []
        return f'{{"warnings":{dumps(warnings)}{"" if answer == "{}" else ","}{answer[1:]}'

    def describe_interpreter(self) -> Json:
        """Follows `describe`, which has read the source of the protocol's modules."""
        from .hosting import describe_interpreter
        own = {name.partition(".")[0] for name in (*self.imports(), *PROTOCOL_MODULES)}
        is_plain = self.trees and all(self.folder + file in self.trees for file in self.imports().values())
        return describe_interpreter(self.trees.values(), own) if native.module and is_plain else {}

    def answer(self, command: Any) -> Json | str | None:
        if type(command) is list and self.session:
            return self.session.short_step(*command)
        op = command["op"]
        if "time" in command and self.session:
            self.session.time = command["time"]
        if op == "batch":
            return [self.answer(each) for each in command["commands"]][-1]
        if op in _FREQUENT and self.session and not self.session.inspector:
            return _FREQUENT[op](self.session, command)
        if op == "apply":
            return self.service.apply(command)
        if op == "stakes":
            return answer_stakes(self.fresh_protocol(), command)
        if op == "adversary":
            if command["event"] == "start" or not self.adversary:
                self.adversary = AdversaryHost(self.load(), command, self.call)
            return self.adversary.answer(command)
        if op == "validate":
            return self.validate(command)
        if op == "describe":
            return self.describe()
        if op == "interpreter":
            return self.describe_interpreter()
        if op in ("variables", "branch", "checked", "close"):
            return typing.cast(Json, getattr(self.isolation, "op_" + op)(command))
        if op == "break":
            self.debugger.stop_in_next_handler()
        if op == "configure":
            if config := self.fresh_protocol().config:
                config.decode(command["config"])
            return None
        if op == "open":
            if determinism.installed:
                determinism.installed.follow(None)
            if self.session:
                self.session.close()
            inspector = Inspector() if command.get("search") else None
            protocol = inspector.load(self.load) if inspector else self.fresh_protocol()
            self.session = SearchSession(protocol, command, self.call, inspector)
            self.runs += 1
            return None
        if op == "coverage" and "log" in command:  # without a log, it only lets the Recorder save
            from .measuring import report
            return report(command["log"], os.path.dirname(self.path))
        method = getattr(self.session, "op_" + op, None)
        if method and self.session and self.session.inspector:
            method = functools.partial(self.session.answer_inspected, self.session.inspector, method)
        return method(command) if method else None

    def report(self, error: BaseException) -> Json:
        """Describes an exception, without the frames of this library."""
        described = traceback.TracebackException.from_exception(error)
        _hide_library_frames(described)
        library = self.failed_library(described)
        prefix = library.prefix if library else self.folder
        folder = os.path.join(os.path.dirname(prefix.rstrip("/")), "") if library else self.folder
        own = [frame for frame in described.stack if frame.filename.startswith(prefix)]
        place = f" at {own[-1].filename[len(folder):]}:{own[-1].lineno}" if own else ""
        cause = f"raised {type(error).__name__}{place}"  # stored fingerprints contain it
        message = cause + (f": {error}" if str(error) else "")
        details = "".join(described.format()).rstrip() if described.stack or isinstance(error, SyntaxError) else ""
        return {"error": message, "cause": cause, "details": details} | ({"origin": "library"} if library else {})

    def failed_library(self, error: traceback.TracebackException) -> Library | None:
        """The library, if it has the innermost frame that belongs to the library or to its adapter."""
        library = getattr(self.session.protocol.machine, "library", None) if self.session else None
        if not isinstance(library, Library):
            return None
        files = [frame.filename for frame in error.stack if frame.filename.startswith((library.prefix, self.folder))]
        return library if files and files[-1].startswith(library.prefix) else None


def _hide_library_frames(error: traceback.TracebackException | None) -> None:
    while error is not None:
        error.stack[:] = [frame for frame in error.stack
                          if not is_library_file(frame.filename) and not frame.filename.startswith("<frozen importlib")]
        error = error.__cause__ or error.__context__
