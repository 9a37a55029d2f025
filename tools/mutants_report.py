"""results/mutants.json and results/mutants.md: what became of the planted bugs."""

import json
import statistics
from dataclasses import asdict

from origins import NOT_RECORDED, Origin, note_on_versions, number_origins, replace_file

HEAD = """# Planted bugs

This page shows how soon the fuzzer finds bugs that were planted on purpose. `./lockstep mutants` generates the page,
and `mutants.json` has every campaign.

Each mutant is one patch in [property_tests/mutants](../property_tests/mutants). A campaign attacks the mutant with the
default fuzzer of its protocol (`lockstep fuzz PROTOCOL --seeds A..B --jobs 2 --stop-at 1`), whose faults always leave a
majority. Each campaign has its own range of seeds. A mutant is *killed* when a campaign finds a violation.

The seed columns count the seeds up to the first finding, as the median and the worst case over the campaigns. `>` means
that a campaign ended without a finding. The times are medians for one campaign, in simulated and wall-clock seconds.
The three columns after them describe the first finding after `lockstep shrink`. The last says which of these
measurements a row comes from:
"""


def read_record(out):
    """The rows of the mutants and of the unmutated protocols. Before version 0.4.0, no row had its own origin."""
    file = out / "mutants.json"
    record = json.loads(file.read_text(encoding="utf-8")) if file.exists() else {}
    unknown = {"hardware": record.get("machine", NOT_RECORDED)}
    return [[row | {"origin": Origin(**row.get("origin", unknown))} for row in record.get(key, [])]
            for key in ("mutants", "unmutated")]


def protocol_of(row):
    """A row that says nothing was measured when Raft was the only one that was attacked."""
    return row.get("protocol", "raft")


def seeds(row):
    """Seeds to the kill in each campaign, ascending; infinite where it lived."""
    return sorted(one["seeds_to_kill"] or float("inf") for one in row["campaigns"])


def ever_killed(row):
    return any(one["seeds_to_kill"] is not None for one in row["campaigns"])


def number(value, limit):
    return f"> {limit}" if value == float("inf") else f"{value:g}"


def median(row, key):
    return statistics.median(one[key] for one in row["campaigns"])


def rules_of(row):
    counts = {}
    for one in row["campaigns"]:
        if "rule" in one:
            counts[one["rule"]] = counts.get(one["rule"], 0) + 1
    return ", ".join(rule for rule, _ in sorted(counts.items(), key=lambda item: (-item[1], item[0])))


def line(row):
    if not row["campaigns"]:
        return f"| {row['name']} | {protocol_of(row)} | {row['kind']} | {row['error']} | | | | | | | | |"
    found, limit = seeds(row), row["seed_limit"]
    kills = sum(one != float("inf") for one in found)
    small = row.get("shrunk", {})
    size = ["", "", ""]
    if "faults" in small:
        operations = "a load" if small["generated_load"] else small["operations"]
        size = [small["faults"], operations, f"{small['seconds']:.0f}"]
    wall = f"{median(row, 'wall_seconds'):.1f}" if "wall_seconds" in row else ""
    cells = [row["name"], protocol_of(row), row["kind"], f"{kills} of {len(found)}", rules_of(row),
             number(statistics.median(found), limit), number(found[-1], limit),
             f"{median(row, 'simulated_seconds'):.0f}", wall, *size]
    return "| " + " | ".join(map(str, cells)) + " |"


def summary(rows):
    measured = [row for row in rows if row["campaigns"]]
    for protocol, kind in sorted({(protocol_of(row), row["kind"]) for row in measured}, reverse=True):
        some = [row for row in measured if (protocol_of(row), row["kind"]) == (protocol, kind)]
        killed = sum(row["killed"] for row in some)
        ever = sum(map(ever_killed, some))
        quick = sum(statistics.median(seeds(row)) <= 300 for row in some)
        yield f"{protocol}, {kind}: {len(some)} mutants, {killed} killed in every campaign, {ever} in at least one, {quick} in a median of at most 300 seeds"
    small = [row["shrunk"] for row in measured if "faults" in row.get("shrunk", {})]
    if small:
        yield (f"shrunk: {len(small)} scenarios, median {statistics.median(one['faults'] for one in small):g} faults and "
               f"{statistics.median(one['operations'] for one in small):g} operations in "
               f"{statistics.median(one['seconds'] for one in small):.0f} s")
    timed = [row["wall_seconds"] for row in rows if "wall_seconds" in row]
    yield f"wall time of {len(timed)} mutants: {sum(timed):.0f} s, builds included"


def pages(rows, unmutated):
    numbers, origins = number_origins(row["origin"] for row in (*rows, *unmutated))
    yield HEAD
    yield from origins
    yield f"\nThe totals follow.{note_on_versions(one.version for one in numbers)}\n"
    yield from (f"- {text}" for text in summary(rows))
    for protocol in sorted(set(map(protocol_of, unmutated)), reverse=True):
        some = [one for one in unmutated if protocol_of(one) == protocol]
        yield (f"- {protocol}, without a planted bug: {sum(one['runs'] for one in some)} seeds of the same ranges, "
               f"{sum(one['seeds_to_kill'] is not None for one in some)} findings "
               f"(origin {numbers[some[0]['origin']]})")
    yield "\n| mutant | protocol | kind | killed | violated invariant | median seeds | worst | simulated s | wall s | faults | operations | shrunk in s | origin |"
    yield "|---|---|---|---|---|---|---|---|---|---|---|---|---|"
    yield from (f"{line(row)} {numbers[row['origin']]} |" for row in rows)
    left = [row for row in rows if not row["killed"]]
    for heading, some in (("Alive", [row for row in left if not ever_killed(row)]),
                          ("Killed in some campaigns only", [row for row in left if ever_killed(row)])):
        if some:
            yield f"\n## {heading}\n"
            yield from (f"- `{row['name']}`: {row['title']}. {row['what']}" for row in some)
    yield "\n## The planted bugs and their sources\n"
    yield from (f"- `{row['name']}`: {row['title']}. {row['source']}. Expected: {row['rule_expected']}."
                for row in rows)


def text(rows, unmutated):
    return "\n".join(pages(rows, unmutated)) + "\n"


def write_report(out, rows, unmutated):
    record = {"unmutated": unmutated, "mutants": rows}
    replace_file(out / "mutants.json", json.dumps(record, default=asdict, indent=1) + "\n")
    replace_file(out / "mutants.md", text(rows, unmutated))
