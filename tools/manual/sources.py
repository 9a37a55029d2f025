"""Pages for the source files and folders that the manual links, so that those links work without a checkout."""

import html
import posixpath
import shutil
from pathlib import Path

SHOWN_AS_THEY_ARE = (".svg", ".png", ".jpg", ".pdf")
# A link to a folder below these brings the folder's files. Other folders may hold a user's keys or Terraform state.
EXAMPLE_FOLDERS = ("docs/", "scenarios/")
PAGE = """<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width,initial-scale=1">
<title>{name} - Lockstep</title>
<link rel="icon" href="{top}/assets/images/favicon.png">
<style>
  body {{ margin: 0; font: 16px/1.5 system-ui, sans-serif; }}
  header {{ padding: 0.7em 1em; background: #4051b5; color: white; overflow-wrap: anywhere; }}
  header a {{ color: inherit; }}
  pre {{ margin: 0; padding: 1em; white-space: pre-wrap; overflow-wrap: anywhere; font-size: 14px; }}
</style>
<header><a href="{top}/docs/index.html">Lockstep manual</a> / {name}</header>
<pre>{body}</pre>
</html>
"""


class Sources:
    def __init__(self, root: Path) -> None:
        self.root = root
        self.addresses: dict[str, str] = {}

    def add(self, name: str) -> str:
        """Returns the address of a file or folder within the site."""
        if (self.root / name).is_dir():
            address = f"{name}/files.html"
            for child in self.children(name) if name.startswith(EXAMPLE_FOLDERS) else []:
                if not child.endswith(".md"):
                    self.add(child)
        else:
            address = name if name.endswith(SHOWN_AS_THEY_ARE) else f"{name}.html"
        # GitHub Pages leaves out hidden folders, such as .github.
        self.addresses[name] = f"/{address}".replace("/.", "/_")[1:]
        return self.addresses[name]

    def children(self, folder: str) -> list[str]:
        return sorted(f"{folder}/{path.name}" for path in (self.root / folder).iterdir()
                      if not path.name.startswith((".", "__pycache__")))

    def listing(self, folder: str, addresses: dict[str, str]) -> str:
        lines = []
        for child in self.children(folder):
            text = html.escape(posixpath.basename(child)) + "/" * (self.root / child).is_dir()
            if child in addresses:
                link = posixpath.relpath(addresses[child], posixpath.dirname(addresses[folder]))
                text = f'<a href="{html.escape(link)}">{text}</a>'
            lines.append(text)
        return "\n".join(lines)

    def write(self, site: Path, pages: dict[str, str]) -> None:
        """`pages` has the addresses of the manual's own pages."""
        for name, address in self.addresses.items():
            source, target = self.root / name, site / address
            target.parent.mkdir(parents=True, exist_ok=True)
            if name.endswith(SHOWN_AS_THEY_ARE):
                shutil.copyfile(source, target)
                continue
            body = (self.listing(name, self.addresses | pages) if source.is_dir()
                    else html.escape(source.read_text(encoding="utf-8", errors="replace"), quote=False))
            top = posixpath.relpath(".", posixpath.dirname(address) or ".")
            target.write_text(PAGE.format(name=html.escape(name), top=top, body=body), encoding="utf-8")
