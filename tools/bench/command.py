"""The command line and the printed result of a benchmark.

Exit codes: 0, 64 invalid command line, 70 a program failed, 130 interrupted.
"""

import argparse
import json
import pathlib
import sys
import tempfile
import typing

from bench.cluster import BUILD, ProgramError

Metrics = dict[str, float]
Result = typing.TypeVar("Result")
# The name of a metric, its description, its unit, and a target such as "below 2" or "above 0.9".
Rows = typing.Iterable[tuple[str, str, str, str]]


class Command(argparse.ArgumentParser):
    """A benchmark either measures a disk and has --folder, or has --build."""

    def __init__(self, name: str, about: str | None, measures_disk: bool = True) -> None:
        super().__init__(prog=f"lockstep bench {name}", description=(about or "").partition("\n")[0])
        self.add_argument("--json", action="store_true", help="print one JSON object")
        if measures_disk:
            self.add_argument("--folder", help="folder for the nodes' data, on the disk to be measured")
        else:
            self.add_argument("--build", type=pathlib.Path, default=BUILD, help="the folder that contains lockstepd")
            self.set_defaults(folder=None)

    def fail(self, code: int, message: object) -> typing.NoReturn:
        self.exit(code, f"{self.prog}: {message}\n")

    def error(self, message: str) -> typing.NoReturn:
        self.print_usage(sys.stderr)
        self.fail(64, f"error: {message}")

    def run(self, flags: argparse.Namespace, measure: typing.Callable[[argparse.Namespace, pathlib.Path], Result],
            describe: typing.Callable[[Result], str]) -> None:
        """Measures in a temporary folder, and prints the result."""
        try:
            with tempfile.TemporaryDirectory(prefix="lockstep-bench-", dir=flags.folder) as folder:
                result = measure(flags, pathlib.Path(folder))
        except (ProgramError, OSError) as error:
            self.fail(70, error)
        except KeyboardInterrupt:
            self.exit(130)
        print(json.dumps(result) if flags.json else describe(result))

    def run_parts(self, parts: typing.Mapping[str, typing.Callable[[pathlib.Path], Metrics]], rows: Rows) -> None:
        def measure(flags: argparse.Namespace, parent: pathlib.Path) -> Metrics:
            result: Metrics = {}
            for part in flags.only:
                with tempfile.TemporaryDirectory(dir=parent) as folder:
                    result |= {name: round(value, 2) for name, value in parts[part](pathlib.Path(folder)).items()}
            return result

        self.add_argument("--only", nargs="+", choices=parts, default=list(parts), help="run only these parts")
        self.run(self.parse_args(), measure, lambda result: table(result, rows))


def verdict(value: float, target: str) -> str:
    """A target without "below" is a minimum."""
    side, _, bound = target.rpartition(" ")
    return target and f"target {target}{'' if (value < float(bound)) == (side == 'below') else ': MISSED'}"


def table(result: Metrics, rows: Rows, layout: str = "{:<50} {:>9} {:<12} {}") -> str:
    return "\n".join(layout.format(text, result[name], unit, verdict(result[name], target)).rstrip()
                     for name, text, unit, target in rows if name in result)
