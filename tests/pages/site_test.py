#!/usr/bin/env python3
"""Builds the site of a small manual with `lockstep docs`, and opens it from a checkout and from an installation."""

import os
import re
import shutil
import subprocess
import sys
import tempfile
import unittest
from pathlib import Path

ROOT = Path(__file__).resolve().parents[2]
FILES = {
    "CMakeLists.txt": "",
    "core/a.hpp": "template <typename T>\n",
    "deploy/tls/secrets.env": "TOKEN=swordfish\n",
    "deploy/.terraform/README.md": "# A downloaded module\n",
    "deploy/README.md": "# Deploy\n\n[An example](aws/README.md), [the keys](tls)\n",
    "deploy/aws/README.md": "# On AWS\n",
    "docs/README.md": "# Manual\n\n## Guides\n\n- Run: [a](a.md),\n  [deploy](../deploy/README.md)\n",
    "docs/a.md": "# A\n\n## `x.y` & z\n\n## Same\n\n## Same\n\n[1](#xy--z) [2](#same-1) [3](../core/a.hpp) "
                 "[4](../deploy/aws) `v[i](no)`\n\n| A |\n|---|\n| `b\\|c` |\n\n```python\nv[i](no)\n```\n"
                 "\n- one\n  <!-- measured: a -->\n  two\n  <!-- end -->\n- three\n",
}


class Build(unittest.TestCase):
    def setUp(self) -> None:
        folder = tempfile.TemporaryDirectory(prefix="lockstep-site-")
        self.addCleanup(folder.cleanup)
        self.root = Path(folder.name)
        shutil.copytree(ROOT / "tools/manual", self.root / "tools/manual")
        for name in ("docs_command.py", "steps.py"):
            shutil.copy(ROOT / "tools" / name, self.root / "tools")
        for name, text in FILES.items():
            self.write(name, text)

    def write(self, name: str, text: str) -> None:
        (self.root / name).parent.mkdir(parents=True, exist_ok=True)
        (self.root / name).write_text(text, encoding="utf-8")

    def docs(self, *flags: str, code: int = 0) -> str:
        done = subprocess.run([sys.executable, "-B", self.root / "tools/docs_command.py", *flags], text=True,
                              stdout=subprocess.PIPE, stderr=subprocess.STDOUT,
                              env=os.environ | {"BROWSER": "echo opened %s"})
        self.assertEqual(done.returncode, code, done.stdout)
        return done.stdout

    def test_a_checkout(self) -> None:
        site = self.root / "build/site"
        self.assertIn(f"opened file://{site}/docs/index.html", self.docs())
        page = (site / "docs/a.html").read_text(encoding="utf-8")
        for part in ('"a.html#same-1">2<', 'id="same-1"', '"../core/a.hpp.html">3<', '"../deploy/aws/index.html">4<',
                     "<code>v[i](no)</code>", "<code>b|c</code>", "two</li>\n<li>three"):
            self.assertIn(part, page)
        self.assertRegex(page.partition("<article")[0], re.compile("Guides.*Run.*Deploy.*On AWS", re.S))
        self.assertIn("&lt;typename T&gt;", (site / "core/a.hpp.html").read_text(encoding="utf-8"))
        self.assertFalse([file for file in site.rglob("*") if file.is_file() and b"swordfish" in file.read_bytes()])
        self.assertEqual(self.docs("--no-open"), f"file://{site}/docs/index.html\n")

        self.write("docs/a.md", "# A\n\n[1](b.md)\n[2](../deploy/README.md#gone)\n![3](https://example.invalid/a.png)")
        printed = self.docs(code=70)
        for part in ("docs/a.md:3: the link b.md leads to no file", "docs/a.md:4: deploy/README.md has no heading",
                     "docs/a.md: the page would load https://example.invalid/a.png"):
            self.assertIn(part, printed)
        self.assertEqual((site / "docs/a.html").read_text(encoding="utf-8"), page)

    def test_a_page_that_the_index_lacks(self) -> None:
        self.write("docs/new.md", "# New\n")
        self.assertIn("docs/new.md: this page is missing from the navigation", self.docs(code=70))

    def test_an_installation(self) -> None:
        (self.root / "CMakeLists.txt").unlink()
        self.assertIn("only as Markdown", self.docs(code=70))
        self.write("site/docs/index.html", "")
        self.assertIn(f"opened file://{self.root}/site/docs/index.html", self.docs())
        self.assertIn("unknown argument '--open'", self.docs("--open", code=64))


if __name__ == "__main__":
    if not shutil.which("mkdocs"):
        print("skipped: it needs the packages mkdocs and mkdocs-material")
        sys.exit(77)
    unittest.main()
