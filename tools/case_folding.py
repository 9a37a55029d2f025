#!/usr/bin/env python3
"""Prints Unicode's case folding, as this Python knows it, for the core, which links no library:

tools/case_folding.py | clang-format > core/flood/case_table.hpp
"""

import sys
import unicodedata

HEADER = """// Full case folding of Unicode {version}. Written by tools/case_folding.py; sorted by letter.
#pragma once

#include <array>
#include <cstdint>

namespace lockstep::flood {{

// Every `step`th letter from `first` to `last` folds to the one `shift` away.
struct CaseRun {{
  std::int32_t first, last, step, shift;
}};
inline constexpr CaseRun case_runs[] = {{{runs}}};

// A letter that folds to two or three; 0: no third.
struct CaseExpansion {{
  std::int32_t letter;
  std::array<std::int32_t, 3> folded;
}};
inline constexpr CaseExpansion case_expansions[] = {{{expansions}}};

}}  // namespace lockstep::flood"""


def extend(runs: list[tuple[int, int, int, int]], letter: int, shift: int) -> None:
    if runs:
        first, last, step, its_shift = runs[-1]
        if shift == its_shift and letter - last in ((1, 2) if first == last else (step,)):
            runs[-1] = (first, letter, letter - last, shift)
            return
    runs.append((letter, letter, 1, shift))


def main() -> None:
    runs: list[tuple[int, int, int, int]] = []
    expansions = []
    for letter in range(sys.maxunicode + 1):
        folded = [ord(each) for each in chr(letter).casefold()]
        if len(folded) > 1:
            expansions.append(f"{{{letter:#x}, {{{', '.join(map(hex, folded))}}}}}")
        elif folded != [letter]:
            extend(runs, letter, folded[0] - letter)
    rows = (f"{{{first:#x}, {last:#x}, {step}, {shift}}}" for first, last, step, shift in runs)
    print(HEADER.format(version=unicodedata.unidata_version, runs=", ".join(rows), expansions=", ".join(expansions)))


if __name__ == "__main__":
    main()
