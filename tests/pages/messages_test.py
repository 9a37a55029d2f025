#!/usr/bin/env python3
"""Each message that a heading of the troubleshooting page quotes must still be in the source code.

`…` stands for a part that varies, so the parts around it are looked for separately. Tests and comments do not count.
"""

import re
import sys

sys.dont_write_bytecode = True

from page import ROOT, Page, tracked  # noqa: E402

PAGE = "docs/troubleshooting.md"
FOLDERS = ("sim/", "node/", "net/", "sdk/", "plots/", "tools/")


def without_comments(code: str) -> str:
    """Also joins a string that continues on the next line."""
    lines = (line for line in code.splitlines() if not line.lstrip().startswith(("//", "#")))
    return re.sub(r'"\n\s*f?"', "", "\n".join(lines))


def missing_parts(message: str, code: str) -> list[str]:
    return [part.strip() for part in message.split("…") if part.strip() not in code]


def main() -> int:
    sample = without_comments('// old words\nfail("new "\n     "words: {} left");')
    assert missing_parts("new words: … left", sample) == [] and missing_parts("old words", sample) == ["old words"]
    names = [name for name in tracked() if name.startswith(FOLDERS) and "_test" not in name
             and name.endswith((".cpp", ".hpp", ".py", ".sh", ".yml"))]
    code = "\n".join(without_comments((ROOT / name).read_text(encoding="utf-8")) for name in names)
    headings = [(number, line) for number, line in Page(PAGE).prose if line.startswith("### ")]
    problems = [] if headings else [f"{PAGE}: has no headings with messages"]
    for number, line in headings:
        quoted = re.fullmatch(r"### `([^`]+)`", line)
        if not quoted:
            problems.append(f"{PAGE}:{number}: write the heading as one message between backticks")
            continue
        problems += [f"{PAGE}:{number}: no program prints '{part}'; quote the current message, or remove the entry"
                     for part in missing_parts(quoted[1], code)]
    print("\n".join(problems) or f"all {len(headings)} messages are in the source code")
    return bool(problems)


if __name__ == "__main__":
    sys.exit(main())
