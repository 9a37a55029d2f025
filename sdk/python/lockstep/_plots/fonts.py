"""Finds installed fonts for the characters that the usual font lacks, and reports the characters that no font has."""

import contextlib
import functools
import logging
import sys
import unicodedata
import warnings
from typing import Iterator

import matplotlib
from matplotlib import cbook, font_manager
from matplotlib.figure import Figure
from matplotlib.text import Text

from . import style

Letter = tuple[str, str, bool]  # a character, its weight, and whether its line has a formula
FORMULA_FONT = "STIXGeneral"  # matplotlib's own fallback in a line with a formula
CHATTY = ("matplotlib.mathtext", "matplotlib.font_manager", "fontTools.subset")
MOST_NAMED = 20


@contextlib.contextmanager
def quiet() -> Iterator[None]:
    """Silences matplotlib's messages for each missing character, since report() prints one for all of them."""
    def is_error(record: logging.LogRecord) -> bool:
        return record.levelno >= logging.ERROR

    with warnings.catch_warnings(), contextlib.ExitStack() as undo:
        warnings.filterwarnings("ignore", r"Glyph \d+ .*missing from|Matplotlib currently does not support")
        for logger in map(logging.getLogger, CHATTY):
            logger.addFilter(is_error)
            undo.callback(logger.removeFilter, is_error)
        yield


def letters_of(made: Figure) -> set[Letter]:
    return {(character, text.get_fontweight(), cbook.is_math_text(line)) for text in made.findobj(Text)
            for line in text.get_text().split("\n") for character in line if not " " <= character <= "~"}


def file_of(family: str, weight: str = "normal") -> str:
    return str(font_manager.findfont(font_manager.FontProperties(family=[family], weight=weight)))


def is_in(file: str, character: str) -> bool:
    try:
        return bool(font_manager.get_font(file).get_char_index(ord(character)))
    except (OSError, RuntimeError):  # removed or damaged since matplotlib listed it
        return False


def lacking(letters: set[Letter], families: list[str]) -> set[Letter]:
    """In a line with a formula, matplotlib tries only the first family."""
    return {(character, weight, is_math) for character, weight, is_math in letters
            if not any(is_in(file_of(family, weight), character)
                       for family in ([families[0], FORMULA_FONT] if is_math else families))}


def installed() -> list[font_manager.FontEntry]:
    """matplotlib lists the fonts once and keeps the list on disk, so it misses every font that is installed later."""
    manager = font_manager.fontManager
    for file in sorted(set(font_manager.findSystemFonts()) - {font.fname for font in manager.ttflist}):
        with contextlib.suppress(OSError, RuntimeError, ValueError):  # such as a font of coloured bitmaps
            manager.addfont(file)
    # This font of newer versions has a box for every character.
    return [font for font in manager.ttflist if not font.name.startswith("Last Resort")]


def families_for(letters: set[Letter]) -> list[str]:
    """The usual font, and as few others as have the remaining letters. The same fonts give the same choice."""
    families = [style.FONT]
    # Control characters and private ones have no agreed shape, so another font would draw something arbitrary.
    left = {letter for letter in lacking(letters, families) if unicodedata.category(letter[0]) not in ("Cc", "Co")}
    if not left:
        return families
    characters = {letter[0] for letter in left}
    names = {font.name for font in installed() if any(map(functools.partial(is_in, font.fname), characters))}
    candidates = sorted(names, key=lambda name: ("Sans" not in name, "Mono" in name, name))
    while left and candidates:
        best = min(candidates, key=lambda name: len(lacking(left, [name])))
        found = left - lacking(left, [best])
        if not found:
            break
        families.insert(0 if any(is_math for _, _, is_math in found) else len(families), best)
        left -= found
    return families


def report(letters: set[Letter], families: list[str]) -> None:
    missing = sorted({letter[0] for letter in lacking(letters, families)})
    if not missing:
        return
    named = ", ".join(f"{character} (U+{ord(character):04X})" if character.isprintable() else f"U+{ord(character):04X}"
                      for character in missing[:MOST_NAMED])
    more = f" and {len(missing) - MOST_NAMED} more characters" if len(missing) > MOST_NAMED else ""
    print(f"lockstep: warning: found no font for {named}{more}, so the plot shows placeholders; install a font that "
          "has these characters (on Debian, fonts-noto-cjk for Chinese, Japanese and Korean, or fonts-noto-core) and "
          "plot again, or change the text", file=sys.stderr)


@contextlib.contextmanager
def saving(made: Figure) -> Iterator[None]:
    """A PDF can embed only TrueType outlines as TrueType, and common fallbacks such as Noto Sans CJK have others."""
    def is_true_type(family: str) -> bool:
        with open(file_of(family), "rb") as file:
            start = file.read(16)
            if start.startswith(b"ttcf"):  # a collection, of which matplotlib uses the first font
                file.seek(int.from_bytes(start[12:], "big"))
                start = file.read(4)
        return not start.startswith(b"OTTO")

    with quiet():
        families = {family for text in made.texts for family in text.get_fontfamily()}
        with matplotlib.rc_context({} if all(map(is_true_type, families)) else {"pdf.fonttype": 3}):
            yield
