"""A page of Markdown as its readers use it: headings, links, blocks and code within the text."""

import pathlib
import re
import subprocess

ROOT = pathlib.Path(__file__).resolve().parents[2]
FENCE = re.compile(r"^\s*```(.*)$")
# What runs leave; it is there only after a command of the pages.
MADE = ("results/experiments", "results/runs", "results/sweeps", "results/fuzz", "results/figures", "results/studies",
        "results/evaluations", "results/replays",
        "results/debug", "results/saturation", "results/cluster")


class Block:
    """What stands between two fences; `follows` says that only empty lines part it from the block before."""

    def __init__(self, page, line, tag, follows):
        self.page, self.line, self.tag, self.follows = page, line, tag, follows
        self.lines = []

    @property
    def text(self):
        return "".join(line + "\n" for line in self.lines)

    def __str__(self):
        return f"{self.page}:{self.line}"


class Page:
    def __init__(self, name):
        self.name = name
        self.blocks, self.prose = [], []  # prose: (line number, text) outside of blocks
        block, bare = None, False
        for number, line in enumerate((ROOT / name).read_text(encoding="utf-8").splitlines(), 1):
            fence = FENCE.match(line)
            if fence and block is None:
                block = Block(name, number, fence[1].strip(), bare)
                self.blocks.append(block)
            elif fence:
                block, bare = None, True
            elif block is not None:
                block.lines.append(line)
            else:
                bare = bare and not line.strip()
                self.prose.append((number, line))

    def anchors(self):
        """The anchors that GitHub gives to headings: a repeated one gets a number."""
        seen = {}
        for _, line in self.prose:
            heading = re.match(r"#{1,6}\s+(.*?)\s*$", line)
            if heading:
                text = re.sub(r"!?\[([^\]]*)\]\([^)]*\)", r"\1", heading[1]).lower()
                anchor = re.sub(r"[^\w\- ]", "", text).replace(" ", "-")
                times = seen.get(anchor, 0)
                seen[anchor] = times + 1
                yield f"{anchor}-{times}" if times else anchor

    def links(self):
        """(line number, target) of each link and picture."""
        for number, line in self.prose:
            for target in re.findall(r"\]\(([^()\s]+)\)", re.sub(r"`[^`]*`", "", line)):
                yield number, target

    def code(self):
        """(line number, text) of what stands between backticks."""
        for number, line in self.prose:
            for text in re.findall(r"`([^`]+)`", line):
                yield number, text


def tracked():
    """Files of the repository, or of the folder where it is none."""
    words = ["git", "ls-files", "--cached", "--others", "--exclude-standard"]
    listed = subprocess.run(words, cwd=ROOT, capture_output=True, text=True)
    if listed.returncode == 0:
        return [name for name in listed.stdout.splitlines() if (ROOT / name).exists()]
    names = [path.relative_to(ROOT) for path in ROOT.rglob("*") if path.is_file()]
    return [str(name) for name in names if not name.parts[0].startswith("build")]


def manual():
    """The pages whose commands are run."""
    return ["README.md", *sorted(str(path.relative_to(ROOT)) for path in (ROOT / "docs").rglob("*.md"))]
