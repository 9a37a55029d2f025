"""Generates the pages, and the blocks `<!-- measured: PART -->` in other pages, from all records."""

import json
from pathlib import Path

import mutants_report
from mutants_examples_report import Results
from origins import Origin, RecordError, describe, fill_blocks, listed, note_on_versions, replace_file, wrap
from program_score_report import PAGES, Score
from published import benchmarks
from published.libraries import Libraries
from published.records import Parts, Records, other_measurements

WITH_BLOCKS = ("README.md", "docs/**/*.md", "results/*.md", "results/paper/*/*.md", "scenarios/studies/*/*.md")
MARKER = "measured"


def example_bugs(root: Path, of_set: str = "*") -> set[str]:
    return {patch.stem for patch in root.glob(f"docs/examples/bugs/{of_set}/*.patch")}


def planted_bugs(root: Path) -> set[str]:
    return {patch.stem for patch in root.glob("property_tests/mutants/*.patch")}


def without_result(count: int) -> str:
    return f" **{count} of them have no result.**" if count else ""


def unseen_headline(root: Path, results: Results) -> list[str]:
    names = example_bugs(root, "unseen")
    measured = names & results.bugs.keys()
    return wrap(f"After tuning for the misses, it finds {sum(results.bugs[name].is_found for name in measured)}."
                + without_result(len(names - measured))
                + note_on_versions(results.origins[name].version for name in measured))


def planted_headline(root: Path) -> list[str]:
    names = planted_bugs(root)
    rows = [row for row in mutants_report.read_record(root / "results")[0] if row["name"] in names and row["campaigns"]]
    killed = sum(row["killed"] for row in rows)
    campaigns = max((len(row["campaigns"]) for row in rows), default=1)
    return wrap(f"With {'one campaign' if campaigns == 1 else f'up to {campaigns} campaigns'} for each of "
                f"[{len(names)} bugs](results/mutants.md) planted in the built-in protocols, the fuzzer found "
                f"{'all' if killed == len(names) else killed} within "
                f"{max((row['seed_limit'] for row in rows), default=0)} seeds."
                + without_result(len(names) - len(rows))
                + " These bugs are known, and the scenario generators were improved after misses."
                + note_on_versions(row["origin"].version for row in rows))


def failures(records: Records) -> list[str]:
    """The measurements with a record file of their own keep their earlier rows, so the README must warn of those."""
    names = [f"`{name}`" for name, record in sorted(records.items()) if record.error]
    return wrap(f"**The last attempt to measure {listed(names)} failed, so these figures are missing or out of "
                "date.**") if names else []


def texts(root: Path, records: Records) -> dict[Path, str]:
    """What each page should contain, except for the blocks of `./lockstep program score`."""
    examples = Results(root / "results", example_bugs(root))
    parts: Parts = {"unseen, headline": unseen_headline(root, examples), "planted, headline": planted_headline(root),
                    "failures": failures(records), **Libraries(root).parts(records), **benchmarks.parts(records)}
    for name, entry in other_measurements(root).items():
        parts |= entry.parts(name)
    for file in root.glob("results/paper/*/origin.json"):
        parts[f"paper {file.parent.name}"] = wrap(describe([Origin(**json.loads(file.read_text(encoding="utf-8")))]))
    pages = {examples.page: examples.text(),
             root / "results/mutants.md": mutants_report.text(*mutants_report.read_record(root / "results"))}
    unused = set(parts)
    for page in (page for pattern in WITH_BLOCKS for page in root.glob(pattern)):
        text, used = fill_blocks(page, MARKER, parts)
        if used:
            pages[page] = text
        unused -= used
    if unused:
        raise RecordError(f"no page shows '{min(unused)}'; add the lines '<!-- {MARKER}: {min(unused)} -->' and "
                          "'<!-- end -->' to a page, or delete the measurement")
    return pages


def write(root: Path, records: Records) -> None:
    for page, text in texts(root, records).items():
        if not page.exists() or page.read_text(encoding="utf-8") != text:
            replace_file(page, text)
    Score(root).save()


def outdated(root: Path) -> list[Path]:
    score = Score(root)
    pages = [*texts(root, Records(root)).items(), *((root / name, score.page(name)) for name in PAGES)]
    return [page for page, text in pages if page.read_text(encoding="utf-8") != text]
