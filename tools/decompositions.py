#!/usr/bin/env python3
"""Prints Unicode's canonical decompositions, as this Python knows them, for `lockstep stats`:

tools/decompositions.py > sim/base/stats/decomposition_table.hpp
"""

import itertools
import sys
import textwrap
import unicodedata

HEADER = """// Canonical decompositions of Unicode {version}. Written by tools/decompositions.py.
// Each entry is three hexadecimal numbers.
#pragma once

#include <string_view>

namespace lockstep::sim {{

// A character and its two parts; 0: no second part.
inline constexpr std::string_view canonical_decompositions =
{decompositions};

// The first and the last of a run of marks, and their combining class.
inline constexpr std::string_view combining_classes =
{classes};

}}  // namespace lockstep::sim"""


def literal(entries: list[tuple[int, ...]]) -> str:
    text = " ".join(",".join(f"{number:x}" for number in entry) for entry in entries)
    return "\n".join(f'    "{line} "' for line in textwrap.wrap(text, 92))


def main() -> None:
    codes = range(sys.maxunicode + 1)
    decompositions = []
    for code in codes:
        parts = unicodedata.decomposition(chr(code))
        if parts and not parts.startswith("<"):
            decompositions.append((code, *(int(part, 16) for part in parts.split()), 0)[:3])
    classes: list[tuple[int, ...]] = []
    for value, group in itertools.groupby(codes, lambda code: unicodedata.combining(chr(code))):
        if value:
            run = list(group)
            classes.append((run[0], run[-1], value))
    print(HEADER.format(version=unicodedata.unidata_version, decompositions=literal(decompositions),
                        classes=literal(classes)))


if __name__ == "__main__":
    main()
