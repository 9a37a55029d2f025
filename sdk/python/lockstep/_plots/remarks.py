"""The warnings and notes of stored runs and sweeps, which every figure of them repeats.

They are added up as in sim/world/remarks.cpp.
"""

import json
import pathlib
import sys
from typing import Any, Iterable

from .._internal.folders import Place, files_of, run_at
from .._internal.simulator import remark_lines
from ..errors import BadSpec

WRITTEN = ("runs.csv", "points.csv", "claims.csv", "samples.csv", "metrics.csv", "utilisation.csv")
RECORDS = ("summary.json", "manifest.json", "runs.remarks.json")  # of a run, a sweep and a merged sweep


def records_of(place: Place) -> list[pathlib.Path]:
    """The summary.json of a run, or the record of each sweep."""
    if run := run_at(place):
        return [(run / "summary.json").resolve()]
    folders = [file.resolve().parent for file in files_of(pathlib.Path(place)) if file.name in WRITTEN]
    found = ([file for name in RECORDS if (file := own / name).is_file()] for own in folders)
    return [files[0] for files in found if files]


def lines_of(places: Iterable[Place]) -> list[str]:
    """The checks that were not judged, and then each remark once."""
    runs, total, unjudged = 0, dict[tuple[str, str], dict[str, Any]](), dict[str, None]()
    for file in dict.fromkeys(file for place in places for file in records_of(place)):
        try:
            record = json.loads(file.read_bytes())
            runs += 1 if file.name == "summary.json" else record.get("runs", 0)
            unjudged.update(dict.fromkeys(record.get("check_warnings", [])))
            # Earlier versions wrote no list, or an object with another meaning.
            for item in record["remarks"] if isinstance(record.get("remarks"), list) else ():
                known = total.setdefault((item["kind"], item["subject"]), {**item, "runs": 0})
                known.update(runs=known["runs"] + item["runs"], text=min(known["text"], item["text"]),
                             severity=item["severity"])
        except (OSError, ValueError, KeyError, TypeError, AttributeError) as error:
            raise BadSpec(f"{file}: is incomplete ({error}); run the scenario again") from None
    return remark_lines({"check_warnings": unjudged, "runs": runs, "remarks": [total[key] for key in sorted(total)]})


def repeat(places: Iterable[Place]) -> None:
    for line in lines_of(places):
        print(line, file=sys.stderr)
