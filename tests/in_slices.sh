#!/usr/bin/env bash
# Runs all cases of a doctest program, a few in each process: in_slices.sh PROGRAM
#
# The address sanitizer of g++ 12 does not always reclaim the frames that an exception leaves on its fake stack. Once
# that stack is full, each call searches all of it, and a use after return is no longer detected.
set -euo pipefail

readonly slice=25
cases=$("$1" --count --no-colors | sed -n 's/.*passing the current filters: //p')
if ((${cases:-0} == 0)); then
  echo "in_slices.sh: '$1 --count' reports no test cases; name a doctest program" >&2
  exit 1
fi
status=0
for ((first = 1; first <= cases; first += slice)); do
  "$1" --no-version --first="$first" --last="$((first + slice - 1))" || status=1
done
exit "$status"
