"""Characters that the usual font lacks come from another font, or one warning names them."""

import contextlib
import json
import logging.handlers
import pathlib
import warnings
from typing import Any, Iterator
from unittest import mock

from fontTools.fontBuilder import FontBuilder
from fontTools.pens.t2CharStringPen import T2CharStringPen
from fontTools.pens.ttGlyphPen import TTGlyphPen
from matplotlib import font_manager

from plotting import RUN, call

CHINESE = "选举延迟"


def make_font(path: pathlib.Path, characters: str) -> str:
    """Each character is a triangle. The suffix .otf gives the kind of outlines that Noto Sans CJK has."""
    is_true_type, names = path.suffix == ".ttf", [".notdef", *(f"uni{ord(own):04X}" for own in characters)]
    pens = {name: TTGlyphPen(None) if is_true_type else T2CharStringPen(1000, None) for name in names}
    for pen in pens.values():
        pen.moveTo((0, 0))
        pen.lineTo((450, 700))
        pen.lineTo((900, 0))
        pen.closePath()
    font = FontBuilder(1000, isTTF=is_true_type)
    font.setupGlyphOrder(names)
    font.setupCharacterMap(dict(zip(map(ord, characters), names[1:])))
    if is_true_type:
        font.setupGlyf({name: pen.glyph() for name, pen in pens.items()})
    else:
        font.setupCFF(path.stem, {}, {name: pen.getCharString() for name, pen in pens.items()}, {})
    font.setupHorizontalMetrics(dict.fromkeys(names, (1000, 0)))
    font.setupHorizontalHeader(ascent=800, descent=-200)
    font.setupNameTable({"familyName": path.stem, "styleName": "Regular", "psName": path.stem})
    font.setupOS2()
    font.setupPost()
    font.save(path)
    return str(path)


@contextlib.contextmanager
def only_fonts(checks: Any, *files: str) -> Iterator[None]:
    """As on a machine where these were installed after matplotlib listed its own. matplotlib must stay silent."""
    own = [font for font in font_manager.fontManager.ttflist if font.name.startswith(("DejaVu", "STIX", "cm"))]
    log = logging.handlers.BufferingHandler(10_000)
    with mock.patch.object(font_manager.fontManager, "ttflist", own), \
            mock.patch.object(font_manager, "findSystemFonts", lambda: files), \
            mock.patch.object(logging.root, "handlers", [log]), warnings.catch_warnings(record=True) as warned:
        warnings.simplefilter("always", UserWarning)
        yield
    checks.equal([str(one.message) for one in warned if one.category is UserWarning] +
                 [record.getMessage() for record in log.buffer], [], "no message of matplotlib")


def plotted(scratch: pathlib.Path, keys: dict[str, Any], source: pathlib.Path | None = None) -> Any:
    (scratch / "t.csv").write_text("name,v\n选,1\nb,2\n", encoding="utf-8")
    (scratch / "a.json").write_text(json.dumps(keys))
    return call(scratch / "a.json", source or scratch / "t.csv", "--out", scratch, "--format", "svg,pdf,png")


def check_warning(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    with only_fonts(checks):
        for keys, source, named in (
                ({"kind": "ecdf", "by": "name", "value": {"column": "v", "label": "延 $n$"}, "title": "举"}, None, "选延举"),
                ({"kind": "heat", "rows": "name", "columns": "v", "value": "v", "note": "迟"}, None, "选迟"),
                ({"kind": "roles", "title": CHINESE}, RUN, CHINESE)):
            answer = plotted(scratch, keys, source)
            checks.that(answer.code == 0 and len(answer.err.splitlines()) == 1 and "install a font" in answer.err,
                        f"{keys['kind']}: one warning for three files", answer)
            checks.equal({own for own in CHINESE if own in answer.err}, set(named), "it names the characters", answer)
        answer = plotted(scratch, {"kind": "ecdf", "value": "v", "title": CHINESE, "caption": False})
        checks.equal(answer.err, "", "a title that is not drawn needs no font")


def check_fallback(checks: Any, scratch: pathlib.Path, program: Any) -> None:
    (scratch / "broken.ttf").write_text("no font")
    for name, title, in_pdf in (("TestOne.ttf", "举 and", b"/FontFile2"), ("TestTwo.otf", "举 and", b"/Type3"),
                                ("TestThree.ttf", "举 $n^2$", b"/FontFile2")):
        with only_fonts(checks, make_font(scratch / name, CHINESE), str(scratch / "broken.ttf")):
            answer = plotted(scratch, {"kind": "box", "by": "name", "value": "v", "title": title})
        checks.equal((answer.code, answer.err), (0, ""), f"{name} has the characters")
        checks.equal((scratch / "a.svg").read_text().count(f'<path id="{name[:-4]}-'), 2, f"{name} draws them")
        checks.that(in_pdf in (scratch / "a.pdf").read_bytes(), f"{name} is in the PDF as {in_pdf!r}")
    with only_fonts(checks, make_font(scratch / "TestFour.ttf", "选")):
        answer = plotted(scratch, {"kind": "box", "by": "name", "value": "v", "title": "举"})
    checks.that("举 (U+4E3E)" in answer.err and "选" not in answer.err, "only what is still missing is named", answer)


CHECKS = (check_warning, check_fallback)
