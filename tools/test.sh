#!/usr/bin/env bash
# Selects tests by tier or name, installs and builds what those tests need, and runs ctest.
# Called by `./lockstep test`. tests/CMakeLists.txt declares the tests.
set -uo pipefail

root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P) || exit 70
readonly root
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"
# shellcheck source=tools/browser.sh
source "$root/tools/browser.sh"

help() {
  cat <<'TEXT'
Build and run tests. Options that begin with "-" go to ctest; -N lists the tests without building them.

  ./lockstep test quick         unit tests, properties and golden transcripts
  ./lockstep test               the quick tier, scenarios, fuzzing, command lines, real nodes, released data and linters
  ./lockstep test full          the default tier, browsers, plots, the manual's commands and the linters on all files
  ./lockstep test SUITE…        the named tests of any tier, for example core.raft, or node for all node.* and node_*
  ./lockstep test browser       the dashboard and the reports in a browser

Slow checks, which belong to no tier
  ./lockstep test determinism   check that four different builds compute the same digests
  ./lockstep test sanitizers    check memory, undefined behaviour and threads
  ./lockstep test both_worlds   run scenarios in the simulator and against real nodes, and compare the results
  ./lockstep test lasting       kill, replace and restore the members of a real cluster while clients write
  ./lockstep test deploy        try the packages, the image and the cloud examples in containers (as root)

docs/how-to/build_and_test.md says how long each takes.
TEXT
}

# Reads the command line into `tiers` or `suites` (alternatives of a regular expression), and `options`.
read_arguments() {
  local word
  tiers='' suites='' options=() lists=0 selects=0 by_name=0
  for word in "$@"; do
    case $word in
      help | -h | --help) help && exit ;;
      -N | --show-only*) options+=("$word") lists=1 ;;
      -R*) options+=("$word") selects=1 by_name=1 ;;
      -L* | --rerun-failed) options+=("$word") selects=1 ;;
      -*) options+=("$word") ;;
      quick) tiers+='|quick' ;;
      default) tiers+='|quick|default' ;;
      full) tiers+='|quick|default|full' ;;
      browser) suites+='|dashboard|report_page' && build_env+=(NO_SKIP=1) ;;
      *[!A-Za-z0-9_./-]*) unknown_suite "$word" ;;
      *) suites+="|${word//./[.]}" ;;
    esac
  done
  # Where ctest's own options select tests, they select among all of them.
  if [[ -z $tiers$suites ]]; then
    tiers='|quick|default'
    if ((lists || selects)); then tiers+='|full'; fi
  fi
}

unknown_suite() {
  complain "no suite is named '$1'; ./lockstep test -N lists them"
  exit 64
}

# Fills `names`, `targets` and `groups` (of packages) from the list that CMake wrote.
# A suite is a test's name, or the part of the name before a separator.
select_tests() {
  local name tier builds packages
  names=() targets=() groups=()
  while IFS=: read -r name tier builds packages; do
    [[ $tier =~ ^(${tiers#|})$ || $name =~ ^(${suites#|})([._/-].*)?$ ]] || continue
    # The full tier checks all files instead.
    [[ $tiers != *full || $name != *.changed ]] || continue
    names+=("${name//./[.]}")
    # shellcheck disable=SC2206  # lists of plain words
    targets+=($builds) groups+=($packages)
  done <"$root/build/tests.txt"
  mapfile -t targets < <(printf '%s\n' "${targets[@]}" | awk 'NF && !seen[$0]++')
  mapfile -t groups < <(printf '%s\n' "${groups[@]}" | awk 'NF && !seen[$0]++')
}

set_up_tests() {
  local group
  take_lock
  for group in "${groups[@]}"; do
    if [[ $group == browser ]]; then install_browser; else install_packages "$group"; fi
  done
  release_lock
  if ((${#targets[@]})); then set_up "${targets[@]}"; fi
}

records() { "${build_env[@]}" python3 -B "$root/tools/test_records.py" "$@"; }

# Prints the checkout's commit, or nothing if a file differs from it.
clean_commit() {
  if [[ -z $(git status --porcelain 2>/dev/null) ]]; then git rev-parse --verify --quiet HEAD 2>/dev/null; fi
}

# Copies ctest's output, and puts the reasons for skipped tests before its summary.
with_reasons() {
  local line summary=''
  while IFS= read -r line; do
    if [[ -n $summary || $line =~ ^[0-9]+%\ tests\ passed ]]; then summary+=$line$'\n'; else printf '%s\n' "$line"; fi
  done
  if [[ -e $results ]]; then records skipped "$results"; fi
  printf '%s' "$summary"
}

case ${1:-}:$# in
  determinism:1 | sanitizers:1) exec "$root/tools/$1.sh" ;;
  deploy:*) exec "$root/tools/deploy.sh" "${@:2}" ;;
  both_worlds:1)
    set_up lockstep lockstepd lockstep-processes lockstep-serve
    exec python3 "$root/tests/processes/worlds.py" "$root/build/lockstep" --all
    ;;
  lasting:*)
    set_up lockstepd lockstepctl
    exec python3 "$root/tests/node/lasting.py" "$root/build" "${@:2}"
    ;;
esac
read_arguments "$@"
take_lock
install_packages build
build "$root/build" build.ninja "${plain_build[@]}"
release_lock
select_tests
if ((${#names[@]} == 0)); then
  complain "no test matches '$*'; ./lockstep test -N lists them"
  exit 8  # as ctest does
fi
((lists)) || set_up_tests

cd -- "$root" || exit 70
readonly results=$logs/tests.xml
rm -f -- "$results"
# The commit counts as tested only if the tests saw exactly that commit, from their start to their end.
commit=$(clean_commit)
selection=(-R "^($(IFS='|' && printf '%s' "${names[*]}"))\$")
if ((by_name)); then selection=(); fi
# Two slots for each core (tools/cmake/tests.cmake), and three more, because no test keeps its cores busy all the time.
"${build_env[@]}" ctest --test-dir build --output-on-failure --output-junit "$results" --test-output-size-passed 65536 \
  -j "$((2 * $(nproc) + 3))" "${selection[@]}" "${options[@]}" | with_reasons
status=${PIPESTATUS[0]}
if ((status == 0)) && [[ $* == full ]]; then
  if [[ -n $commit && $commit == "$(clean_commit)" ]]; then
    records passed "$results" "$commit" >&2 || exit 70
  else
    complain 'tests/last_full_run.txt is not updated, because the tests saw files that are not committed; see git status'
  fi
fi
exit "$status"
