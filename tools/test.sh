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

  ./lockstep test               the short tests: the five systems, the properties, a Python campaign and a real cluster
  ./lockstep test quick         all unit tests, properties and golden transcripts
  ./lockstep test default       what CI runs: also scenarios, fuzzing, command lines, clusters, released data and linters
  ./lockstep test rest          the default tier without the short tests
  ./lockstep test full          the default tier, browsers, plots, the manual's commands and the linters on all files
  ./lockstep test lint          lint the files that have changed since the last clean lint, and record a clean result
  ./lockstep test SUITE…        the named tests of any tier, for example core.raft, or node for all node.* and node_*
  ./lockstep test browser       the dashboard and the reports in a browser

Slow checks, which belong to no tier
  ./lockstep test release       all checks that a release needs; resumes after an interruption (see its --help)
  ./lockstep test determinism   check that four different builds compute the same digests
  ./lockstep test sanitizers    check memory, undefined behaviour and threads
  ./lockstep test both_worlds   run scenarios in the simulator and against real nodes, and compare the results
  ./lockstep test lasting       kill, replace and restore the members of a real cluster while clients write
  ./lockstep test deploy        try the packages, the image and the cloud examples in containers (as root)

docs/how-to/build_and_test.md says how long each takes.
TEXT
}

# Reads the command line into `tiers` or `suites` (alternatives of a regular expression), and `options`.
# The first two stay empty for the short tests. `named` has the suites as they were typed.
read_arguments() {
  local word
  tiers='' suites='' named=() options=() lists=0 selects=0 pattern='.' lints=0 junit=''
  while (($#)); do
    word=$1 && shift
    case $word in
      help | -h | --help) help && exit ;;
      -N | --show-only*) options+=("$word") lists=1 ;;
      -[CREIOLj] | -LE | -F[ASC] | --*-regex | --label-exclude | --fixture-exclude-* | --parallel | --repeat | \
        --timeout | --stop-time | --test-load | --test-timeout | --test-output-* | --tests-information | \
        --build-config | --max-width | --output-log | --output-junit)
        if (($# == 0)); then complain "$word needs a value; see ctest --help" && exit 64; fi
        case $word in
          -R | --tests-regex) pattern=$1 selects=1 ;;
          --output-junit) junit=$(realpath -ms -- "$1") ;;
          -L* | --label-*) options+=("$word" "$1") selects=1 ;;
          *) options+=("$word" "$1") ;;
        esac
        shift
        ;;
      -R*) pattern=${word#-R} selects=1 ;;
      -L* | --rerun-failed) options+=("$word") selects=1 ;;
      -*) options+=("$word") ;;
      quick) tiers+='|quick' ;;
      default) tiers+='|quick|default' ;;
      rest) tiers+='|rest' ;;
      lint) suites+='|lint[.]changed|lint[.]self_test|headers[.]changed' lints=1 ;;
      full) lints=1 tiers+='|quick|default|full' ;;
      browser) suites+='|dashboard|report_page' && build_env+=(NO_SKIP=1) ;;
      *[!A-Za-z0-9_./-]*) unknown_suite "$word" ;;
      *) suites+="|${word//./[.]}" named+=("$word") ;;
    esac
  done
  # Where ctest's own options select tests, they select among all of them.
  if [[ -z $tiers$suites ]] && ((lists || selects)); then tiers='|quick|default|full'; fi
}

unknown_suite() {
  complain "no suite is named '$1'; ./lockstep test -N lists them"
  exit 64
}

no_match() {
  complain "no test matches '$1'; ./lockstep test -N lists them"
  exit 8  # as ctest does
}

# Fills `names`, `targets` and `groups` (of packages) from the list that CMake wrote.
# A suite is a test's name, or the part of the name before a separator.
# With a STAGE, it selects that stage of the short tests.
select_tests() {
  local wanted_stage=${1:-none} name tier builds packages stage
  names=() targets=() groups=()
  while IFS=: read -r name tier builds packages stage; do
    [[ $stage == "$wanted_stage" || $tier =~ ^(${tiers#|})$ || $name =~ ^(${suites#|})([._/-].*)?$ ||
      ($tiers == *rest* && $tier != full && -z $stage) ]] || continue
    [[ $name =~ $pattern ]] || continue
    # The full tier checks all files instead.
    [[ $tiers != *full* || $name != *.changed ]] || continue
    names+=("${name//./[.]}")
    # shellcheck disable=SC2206  # lists of plain words
    targets+=($builds) groups+=($packages)
  done <"$root/build/tests.txt"
  mapfile -t targets < <(printf '%s\n' "${targets[@]}" | awk 'NF && !seen[$0]++')
  mapfile -t groups < <(printf '%s\n' "${groups[@]}" | awk 'NF && !seen[$0]++')
}

set_up_tests() {
  local group of_debian=()
  take_lock
  for group in "${groups[@]}"; do
    if [[ $group == browser ]]; then install_browser; else of_debian+=("$group"); fi
  done
  install_packages "${of_debian[@]}"
  release_lock
  if ((${#targets[@]})); then set_up "${targets[@]}"; fi
}

records() { "${build_env[@]}" python3 -B "$root/tools/test_records.py" "$@"; }

# Copies ctest's output, and puts the reasons for skipped tests before its summary.
with_reasons() {
  local line summary=''
  while IFS= read -r line; do
    if [[ -n $summary || $line =~ ^[0-9]+%\ tests\ passed ]]; then summary+=$line$'\n'; else printf '%s\n' "$line"; fi
  done
  if [[ -e $results ]]; then records skipped "$results"; fi
  printf '%s' "$summary"
}

# run_tests [OPTION…]: builds and runs the selected tests, and returns ctest's exit code.
run_tests() {
  local selection status resume=()
  ((${#names[@]})) || no_match "$words"
  ((lists)) || set_up_tests
  rm -f -- "$results"
  selection=(-R "^($(IFS='|' && printf '%s' "${names[*]}"))\$")
  [[ ! -v _LOCKSTEP_RELEASE ]] || resume=(python3 -B "$root/tools/release_passes.py" full '')
  # Two slots for each core (tools/cmake/tests.cmake), and seven more. No test keeps its cores busy all the time, so
  # two of the tests that take four slots must fit side by side.
  "${build_env[@]}" "${resume[@]}" ctest --test-dir build --output-on-failure --output-junit "$results" \
    --test-output-size-passed 65536 "$@" -j "$((2 * $(nproc) + 7))" "${selection[@]}" "${options[@]}" | with_reasons
  status=${PIPESTATUS[0]}
  if [[ -n $junit && -e $results ]]; then cp -- "$results" "$junit" || exit 70; fi
  return "$status"
}

# The first stage needs only a small build, so its results come early.
run_short_tests() {
  local stage skipped=() empty=0
  for stage in 1 2; do
    select_tests "$stage"
    printf 'Short tests, stage %d of 2\n' "$stage"
    run_tests || exit
    if [[ -e $results ]]; then mapfile -t -O "${#skipped[@]}" skipped < <(records skipped "$results"); fi
    if grep -qs 'tests="0"' "$results"; then ((++empty)); fi
    printf '\n'
  done
  # An option such as -E may leave out one stage, but not both.
  ((empty < 2)) || no_match "$words"
  if ((${#skipped[@]})); then printf '%s\n' "${skipped[@]}"; fi
  awk -F: '$5 == "" { ++left[$2 == "full"] } END {
    print "The short tests leave out:"
    printf "  ./lockstep test rest      %d tests that CI also runs: the simulator, other protocols, unmodified servers,\n", left[0]
    print  "                            command lines, more clusters, released data and the linters"
    printf "  ./lockstep test full      %d more tests: browsers, plots and the commands in the manual\n", left[1]
    print  "  ./lockstep test release   sanitizers, other compilers, planted bugs, the wheel and pip"
  }' "$root/build/tests.txt"
}

case ${1:-}:$# in
  release:*)
    command -v python3 >/dev/null || set_up_packages python
    exec python3 -B "$root/tools/release_check.py" "${@:2}"
    ;;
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
cd -- "$root" || exit 70
readonly results=$logs/tests.xml words=$*
if [[ -z $tiers$suites ]]; then
  run_short_tests
  exit
fi

for suite in "${named[@]}"; do
  grep -qE "^${suite//./[.]}[:._/-]" "$root/build/tests.txt" || no_match "$suite"
done
select_tests
# A commit counts as linted only if the linters saw exactly that commit, from their start to their end.
if ((lints)); then commit=$(records commit) || exit 70; fi
run_tests --no-tests=error
status=$?
if ((!lists)) && [[ -e $results ]]; then
  if ((lints)); then records linted "$results" "$commit" >&2 || exit 70; fi
  if [[ $words == full ]]; then records durations "$results" || exit 70; fi
fi
exit "$status"
