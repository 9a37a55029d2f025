"""What MkDocs calls while it builds the site. The Markdown is written for GitHub, and stays where it is.

The site has the layout of the checkout. These hooks add the pages, give headings the anchors that GitHub gives them,
lead links to source files to a copy, and fail the build if a link or an anchor is broken.
"""

import html
import itertools
import json
import posixpath
import re
import shutil
import sys
from collections import Counter
from dataclasses import dataclass, field
from pathlib import Path
from typing import Any

from mkdocs.exceptions import PluginError
from mkdocs.structure.files import File

sys.path.insert(0, str(Path(__file__).resolve().parent))

from navigation import CODE_OR_LINK, INDEX, Mistake, Navigation, pages_in, resolved  # noqa: E402
from sources import Sources  # noqa: E402

ROOT = Path(__file__).resolve().parents[2]
THEME_LICENCE = Path("/usr/share/doc/mkdocs-material/copyright")
# For the search, by the sections of the index. Most readers ask how to do something, and results, explanations and the
# contributors' pages mention everything.
WEIGHTS = {"Start here": 1.3, "How-to guides": 1.3, "Deployment": 1.3, "Protocols": 0.8, "Explanation": 0.8,
           "Studies and results": 0.6, "For contributors": 0.5}


@dataclass
class Build:
    addresses: dict[str, str] = field(default_factory=dict)  # of the pages, by their paths
    sources: Sources = field(default_factory=lambda: Sources(ROOT))
    anchors: dict[str, set[str]] = field(default_factory=dict)
    headings: Counter[str] = field(default_factory=Counter)  # of the current page
    links_to_anchors: list[tuple[str, str, str]] = field(default_factory=list)  # place, page, anchor
    sections: list[dict[str, object]] = field(default_factory=list)  # for the search
    mistakes: list[str] = field(default_factory=list)


build = Build()


def anchor_of(heading: str, separator: str) -> str:
    anchor = re.sub(r"[^\w\- ]", "", heading.lower()).replace(" ", separator)
    build.headings[anchor] += 1
    return anchor if build.headings[anchor] == 1 else f"{anchor}-{build.headings[anchor] - 1}"


def on_config(config: Any) -> None:
    global build
    build = Build()
    try:
        config["nav"] = Navigation(ROOT).entries
    except Mistake as mistake:
        raise PluginError(str(mistake)) from None
    config["mdx_configs"]["toc"]["slugify"] = anchor_of


def on_files(files: Any, config: Any) -> None:
    for file in list(files):
        if file.src_uri.endswith(".map") or "/lunr/" in file.src_uri:  # for debuggers, and for the theme's search
            files.remove(file)
    for page in sorted(pages_in(ROOT)):
        file = File(page, str(ROOT), config["site_dir"], use_directory_urls=False)
        files.append(file)
        build.addresses[page] = file.url


def address_of(page: str, place: str, target: str) -> str:
    """Where a link leads. An address within the site begins with a slash, so that MkDocs leaves it alone."""
    if re.match(r"https?://|mailto:", target):
        return target
    path, mark, anchor = target.partition("#")
    name = resolved(page, path)
    if f"{name}/README.md" in build.addresses:
        name = f"{name}/README.md"
    if name.startswith(("/", "..")) or not (ROOT / name).exists():
        build.mistakes.append(f"{place}: the link {target} leads to no file of the checkout; correct its path")
        return "/"
    if anchor:
        build.links_to_anchors.append((place, name, anchor))
    return f"/{build.addresses.get(name) or build.sources.add(name)}{mark}{anchor}"


def on_page_markdown(markdown: str, page: Any, **_: Any) -> str:
    name = page.file.src_uri
    build.headings.clear()

    def with_address(match: re.Match[str]) -> str:
        if not match["target"]:
            return match[0]
        line = markdown.count("\n", 0, match.start()) + 1
        return f"]({address_of(name, f'{name}:{line}', match['target'])})"
    # Unlike GitHub, Python-Markdown ends a list at the comments that mark generated text.
    return re.sub(r"(?m)^ +<!-- [^\n]* -->\n", "", CODE_OR_LINK.sub(with_address, markdown))


def plain(markup: str) -> str:
    spaced = re.sub(r'<a class="headerlink".*?</a>|</t[dh]>', " ", markup)
    return " ".join(html.unescape(re.sub(r"<[^>]*>", "", spaced)).split())


def lines_of(markup: str) -> str:
    """One line of text for each paragraph, list item, table row and line of code, with its indented continuation."""
    markup = re.sub(r"<pre.*?</pre>", lambda code: re.sub(r"\n(?= {0,2}\S)", "</p> ", code[0]), markup, flags=re.S)
    return "\n".join(filter(None, map(plain, re.split(r"</(?:p|li|tr|pre)>", markup))))


def search_weight(page: Any) -> float:
    if page.file.src_uri == INDEX:
        return 0.5
    if not page.ancestors:  # the README, installing, common tasks and troubleshooting
        return 1.3
    return 0.6 if page.file.src_uri.startswith("scenarios/README") else WEIGHTS.get(page.ancestors[-1].title, 1)


def add_sections(content: str, page: Any) -> None:
    name = page.file.src_uri
    found = re.findall(r'<h\d id="([^"]+)">(.*?)</h\d>(.*?)(?=<h\d id=|\Z)', content, re.S)
    build.anchors[name] = {anchor for anchor, _, _ in found}
    build.sections += [{"page": page.file.url, "title": plain(found[0][1]), "anchor": anchor, "heading": plain(heading),
                        "text": lines_of(text), "weight": search_weight(page)} for anchor, heading, text in found]


def with_labels(table: re.Match[str]) -> str:
    """Gives each cell of a wide table of text its column's name, so that a phone can show a row as a paragraph."""
    names = [html.escape(plain(cell)) for cell in re.findall(r"<th\b[^>]*>(.*?)</th>", table[0], re.S)]
    if len(names) < 3 or re.search(r"<th [^>]*right", table[0]):
        return table[0]
    labels = itertools.cycle(names)
    return re.sub(r"<td\b", lambda _: f'<td data-label="{next(labels)}"', table[0]).replace(">", " data-stacked>", 1)


def on_page_content(content: str, page: Any, **_: Any) -> str:
    name, folder = page.file.src_uri, posixpath.dirname(page.file.url)
    for address in re.findall(r'<\w+ [^>]*\bsrc="([a-z]*:?//[^"]*)"', content):
        build.mistakes.append(f"{name}: the page would load {address} from the network; add the file to the checkout")
    # In a table, GitHub also drops the backslash before a bar that is within code.
    content = re.sub(r"<td.*?</td>", lambda cell: cell[0].replace(r"\|", "|"), content)
    add_sections(content, page)
    content = re.sub(r"<table>.*?</table>", with_labels, content, flags=re.S)
    return re.sub(r'(<(?:a|img) [^>]*?\b(?:href|src)=")(/[^"#]*)',
                  lambda match: match[1] + posixpath.relpath(match[2], f"/{folder}"), content)


def on_env(env: Any, **_: Any) -> None:
    """Runs when all pages have been read."""
    for place, page, anchor in build.links_to_anchors:
        if anchor not in build.anchors.get(page, ()):
            build.mistakes.append(f"{place}: {page} has no heading with the anchor #{anchor}; correct the link")
    if build.mistakes:
        raise PluginError("\n".join(build.mistakes))


def on_post_page(output: str, **_: Any) -> str:
    """Drops the indentation of the navigation, which every page repeats."""
    before, tag, rest = output.partition("<article")
    return "\n".join(filter(None, map(str.strip, before.splitlines()))) + tag + rest


def write_search_scripts(site: Path) -> None:
    (site / "search/sections.js").write_text(f"var manualSections = {json.dumps(build.sections)};\n", "utf-8")
    # Newer versions of the theme load their own index before they show the search box.
    unused = json.dumps({"config": {"lang": ["en"], "separator": " "}, "docs": []})
    (site / "search/search_index.json").write_text(unused, "utf-8")
    (site / "search/search_index.js").write_text(f"var __index = {unused};\n", "utf-8")


def on_post_build(config: Any) -> None:
    site = Path(config["site_dir"])
    build.sources.write(site, build.addresses)
    write_search_scripts(site)
    if THEME_LICENCE.exists():
        shutil.copyfile(THEME_LICENCE, site / "assets/copyright.txt")
    # `lockstep docs` builds the site again when one of these files has changed.
    (site / "sources.txt").write_text("".join(f"{name}\n" for name in sorted(build.sources.addresses)), "utf-8")
