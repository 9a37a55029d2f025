"""The result of an experiment, as one screen of text and as JSON."""

import itertools
import os
from typing import Any

from .experiment import OUTCOMES, Experiment, Mutant, Trial

SCREEN_LINES, SCREEN_COLUMNS = 40, 120
FEWEST_LISTED = 5


def shown_path(path: str) -> str:
    relative = os.path.relpath(path)
    return path if relative.startswith("../../") else relative


def counted(number: int, noun: str) -> str:
    return f"{number} {noun}{'' if number == 1 else 's'}"


def obstacle(experiment: Experiment) -> str:
    """Why the experiment says nothing about the checks, or "" if it does."""
    unchanged = experiment.unchanged
    if unchanged["firsts"]:
        first = unchanged["firsts"][0]
        return (f"the unchanged protocol already fails, so fix that first: {first['rule']}: {first['text']}\n"
                f"  again: {first['again']}")
    if unchanged["verdict"] != "pass":
        return f"the campaign of the unchanged protocol is undecided: {unchanged['reason']}"
    if not experiment.declared_checks:
        return "the protocol has no check that is switched on, so nothing can catch a change; add an @invariant"
    if experiment.skipped and not experiment.possible:
        return "no line that can be changed ran; see what `lockstep fuzz` says about this campaign"
    if not experiment.possible:
        return ("the machines have nothing to change, such as a condition or a call; checks, the functions that they "
                "use and installed packages are never changed")
    return ""


def never_violated(experiment: Experiment) -> list[str]:
    is_complete = experiment.trials and not experiment.interrupted
    return [check for check, count in experiment.catches.items() if count == 0 and is_complete]


def exit_code(experiment: Experiment, is_strict: bool) -> int:
    if experiment.interrupted:
        return 130
    if experiment.unchanged["firsts"]:
        return 3 if experiment.unchanged["firsts"][0]["rule"] == "digest" else 1
    return 2 if obstacle(experiment) or is_strict and never_violated(experiment) else 0


def warnings(experiment: Experiment) -> list[str]:
    """What the campaign of the unchanged protocol left untested, which may be why changes survive."""
    unchanged = experiment.unchanged
    if unchanged["firsts"]:
        return []
    lines = [line for line in (*unchanged["check_warnings"], *unchanged["remark_lines"])
             if not line.startswith("note: some runs")]  # which is true of every campaign
    if corpus := unchanged.get("corpus"):
        lines += corpus["warnings"]
        if not replayed(experiment):
            lines.append(f"warning: {corpus['folder']} has nothing to replay; pass the --corpus and --set of `fuzz`")
    return list(dict.fromkeys(lines))


def lines_never_run(experiment: Experiment) -> dict[str, list[int]]:
    return {shown_path(path): sorted({mutant.change.line for mutant in mutants})
            for path, mutants in itertools.groupby(experiment.skipped, lambda mutant: mutant.path)}


def totals(experiment: Experiment) -> dict[str, int]:
    return {outcome: sum(trial.outcome == outcome for trial in experiment.trials) for outcome in OUTCOMES}


def in_order(experiment: Experiment) -> list[Trial]:
    return sorted(experiment.trials, key=lambda trial: trial.mutant)


def as_json(experiment: Experiment) -> dict[str, Any]:
    unchanged = experiment.unchanged
    return {
        "protocol": unchanged["protocol"],
        "unchanged": {key: unchanged[key] for key in ("verdict", "first_seed", "last_seed", "judged")} | {
            "replayed": replayed(experiment)},
        "reason": obstacle(experiment) or None,
        "never_violated": never_violated(experiment),
        "checks": [{"name": name, "caught": count} for name, count in experiment.catches.items()],
        "counts": {"tried": len(experiment.trials), **totals(experiment), "skipped": len(experiment.skipped),
                   "not_tried": len(experiment.possible) - len(experiment.trials)},
        "changes": [{"file": shown_path(path), "line": change.line, "column": change.column, "kind": change.kind,
                     "before": change.before, "after": change.after, "outcome": outcome, "checks": checks, "text": text}
                    for (path, change), outcome, checks, text in in_order(experiment)],
        "lines_never_run": lines_never_run(experiment),
        "used_by_checks": experiment.shared,
        "warnings": warnings(experiment),
        "interrupted": experiment.interrupted}


def replayed(experiment: Experiment) -> int:
    corpus = experiment.unchanged.get("corpus")
    return int(corpus["findings"]["replayed"] + corpus["runs"]["replayed"]) if corpus else 0


def shortened(text: str, width: int) -> str:
    return text if len(text) <= width else text[:width - 1] + "…"


def described(mutant: Mutant, width: int) -> str:
    """Shortens long code so that the difference stays visible."""
    before, after = mutant.change.before, mutant.change.after
    place = f"  {shown_path(mutant.path)}:{mutant.change.line}: "
    room = max(40, width - len(place) - len("  ->  "))
    if after == "pass":
        return f"{place}without {shortened(before, room - 2)}"
    if len(before) + len(after) > room and (same := len(os.path.commonprefix([before, after])) - 15) > 0:
        before, after = "…" + before[same:], "…" + after[same:]
    after = shortened(after, room // 2)
    return f"{place}{shortened(before, room - len(after))}  ->  {after}"


def check_lines(experiment: Experiment) -> list[str]:
    lines = []
    if idle := never_violated(experiment):
        more = ", or try --changes all" if len(experiment.trials) < len(experiment.possible) else ""
        lines = [f"never violated, even with the other checks off: {', '.join(idle)}",
                 f"  Make sure that {'this check' if len(idle) == 1 else 'each of them'} can fail, and that the "
                 f"campaign has the requests and faults for it{more}.", ""]
    lines.append(f"changes caught, of {len(experiment.trials)}:")
    return lines + [f"{count:5}  {check}" for check, count in experiment.catches.items()]


def closing_lines(experiment: Experiment, width: int) -> list[str]:
    lines = []
    if places := "; ".join(f"{path}:{', '.join(map(str, numbers))}"
                           for path, numbers in lines_never_run(experiment).items()):
        lines.append(shortened(f"skipped {counted(len(experiment.skipped), 'change')} in lines that never ran: "
                               f"{places}", width))
    if experiment.shared:
        lines.append(shortened(f"not changed, because checks use them: {', '.join(experiment.shared)}", width))
    if experiment.interrupted:
        lines.append("interrupted, so the numbers are incomplete")
    elif left := len(experiment.possible) - len(experiment.trials):
        lines.append(f"not tried: {counted(left, 'more change')}; --changes all tries them")
    return lines + warnings(experiment)


def as_text(experiment: Experiment, is_verbose: bool) -> str:
    width = 10_000 if is_verbose else SCREEN_COLUMNS
    if why := obstacle(experiment):
        return "\n".join([*closing_lines(experiment, width), f"no change was tried: {why}"])
    counts = totals(experiment)
    head = check_lines(experiment)
    tail = ["", *closing_lines(experiment, width),
            f"changes: {len(experiment.trials)}  caught: {counts['caught']}  survived: {counts['survived']}  "
            f"exceptions: {counts['exception']}  hangs: {counts['hang']}  undecided: {counts['undecided']}"]
    listed = []
    for outcome in OUTCOMES if is_verbose else ("survived",):
        trials = [trial for trial in in_order(experiment) if trial.outcome == outcome]
        listed += ["", f"{outcome}:"] if trials else []
        for mutant, _, checks, text in trials:
            detail = ", ".join(checks) or text.partition("\n")[0]
            listed.append(described(mutant, width) + (f"  [{detail}]" if detail else ""))
    room = max(FEWEST_LISTED + 3, SCREEN_LINES - 1 - len(head) - len(tail))  # the first line has been printed
    if len(listed) > room and not is_verbose:
        listed[room - 1:] = [f"  and {len(listed) - room + 1} more; --verbose lists all"]
    return "\n".join(head + listed + tail)
