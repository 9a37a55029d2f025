#!/usr/bin/env python3
"""Only the headers in the table are installed: the released ones, and the new ones that users need."""

import pathlib
import re
import shutil
import subprocess
import tempfile
import unittest

import headers

ROOT = pathlib.Path(__file__).resolve().parents[2]
RELEASED = {path for names in ROOT.glob("tests/released/data/*/interface.txt")
            for path in headers.installed_by(names.parent.name)}


class PublicHeaders(unittest.TestCase):
    def test_released_headers_stay(self):
        self.assertGreater(len(RELEASED), 900)
        self.assertEqual(RELEASED - set(headers.SOURCES), set(), "add these to tools/cmake/public_headers.txt")
        missing = [path for paths in headers.SOURCES.values() for path in paths if not (ROOT / path).is_file()]
        self.assertEqual(missing, [], "name the headers that replace these")

    def test_new_headers_are_needed(self):
        texts = [*ROOT.glob("docs/**/*.md"), *ROOT.glob("docs/examples/**/*.?pp"), *ROOT.glob("tools/new/**/*.?pp"),
                 *{ROOT / path for public, paths in headers.SOURCES.items() for path in paths
                   if not public.startswith("node/client/")}]
        included = {path for text in texts
                    for path in re.findall(r'#include ["<]([^">]+)', text.read_text(encoding="utf-8"))}
        included |= {f"sim/program/testing/{name}" for name in included}  # on the include path of a project's tests
        # The C++ client's old paths are forwarded in a checkout, and are not installed.
        new = {path for path in set(headers.SOURCES) - RELEASED if not path.startswith("node/client/")}
        self.assertEqual(new - included, set(), "no example or public header includes these; remove their lines")


class Installation(unittest.TestCase):
    def setUp(self):
        self.folder = pathlib.Path(self.enterContext(tempfile.TemporaryDirectory()))

    def install(self, sources, table):
        """Returns the result of CMake and the installed paths."""
        shutil.copy(headers.TABLE.with_suffix(".cmake"), self.folder)
        (self.folder / headers.TABLE.name).write_text(table, encoding="utf-8")
        (self.folder / "install.cmake").write_text(f"""
            include(public_headers.cmake)
            write_forwarding_headers("{self.folder}/forwarding")
            install_public_headers("{sources}" "{self.folder}/forwarding" "{self.folder}/installed")
            """, encoding="utf-8")
        done = subprocess.run(["cmake", "-P", "install.cmake"], cwd=self.folder, capture_output=True, text=True)
        installed = self.folder / "installed"
        return done, {path.relative_to(installed).as_posix() for path in installed.rglob("*.hpp")}

    def test_exactly_the_table_is_installed(self):
        done, installed = self.install(ROOT, headers.TABLE.read_text(encoding="utf-8"))
        self.assertEqual(done.returncode, 0, done.stderr)
        self.assertEqual(installed, {path for path in headers.SOURCES if not path.startswith("node/client/")})

    def test_an_unlisted_header_is_an_error(self):
        (self.folder / "a.hpp").write_text('#include <vector>\n#include "b.hpp"  // why; and how\n', encoding="utf-8")
        (self.folder / "b.hpp").write_text("", encoding="utf-8")
        for table, finding in (("a.hpp", "a.hpp includes b.hpp"), ("old.hpp b.hpp", "old.hpp includes b.hpp")):
            done, installed = self.install(self.folder, table)
            self.assertNotEqual(done.returncode, 0)
            self.assertIn(finding, done.stderr)
            self.assertEqual(installed, set())
        done, installed = self.install(self.folder, "a.hpp\nb.hpp\nold.hpp b.hpp")
        self.assertEqual((done.stderr, installed), ("", {"a.hpp", "b.hpp", "old.hpp"}))


if __name__ == "__main__":
    unittest.main()
