#!/usr/bin/env bash
# Builds twice with sanitizers, in folders of their own, and runs what those can judge:
#
#   address, undefined   the unit tests of every room, with a million damaged frames, a million
#                        mutated requests and 20 000 damaged files of each kind that is read; real
#                        nodes from outside: a plain cluster, one with groups, the agenda and the generic
#                        node; the exhaustive search, the supervisor, campaigns and the checkers of histories
#   thread               the unit tests of what has threads, the same nodes, the search, the supervisor
#                        and a run on SimGrid
#
# A report of a sanitizer is kept in build/log and printed; so is a test that fails. Exit code 1 then.
# Called by `./lockstep test sanitizers`.
set -uo pipefail

root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P) || exit 70
readonly root
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"

readonly frames=${LOCKSTEP_FUZZ_FRAMES:-1000000}
readonly texts=${LOCKSTEP_FUZZ_TEXTS:-20000}
readonly files=${LOCKSTEP_FUZZ_FILES:-100}
unset "${!LOCKSTEP_FUZZ_@}"  # a node refuses to start with an unknown LOCKSTEP_ variable
readonly from_outside='ctl|node|node[.](addresses|abuse|limits|http|groups|journal|leases|leases.sharded|watches|watches.sharded|backup|reshape|downloads|health|messages|slow_link)|agenda[.](api|caldav|failover|occurrences)'
readonly hosted='explore|author[.]signatures|serve[.]http|serve[.]python|programs[.](run|clients|disk|network|kernel|machine|durability|start_up|projects)'
readonly simulated='campaigns|setups|verdicts|explore[.]cycles|programs[.]released|released[.]commands|fuzz[.](programs|damaged_values)|maelstrom[.]supervisor|python[.](consistency|guided|limits|service|shared_state)'
readonly fuzzed='net_http|net_transport'
readonly alone='core[.].*|sim|net_driver|net_journal|net_storage|node_.*|processes'
readonly threaded='net_driver|net_http|net_storage|net_transport|node_config|node_telemetry|node_client'

# sanitized FOLDER TARGET SANITIZERS
sanitized() {
  take_lock
  build "$root/$1" "$2" -DCMAKE_BUILD_TYPE=Sanitized -DCMAKE_CXX_COMPILER=g++ \
    -DPython3_FIND_STRATEGY=LOCATION \
    "-DCMAKE_CXX_FLAGS=-fsanitize=$3"
  release_lock
}

# tests FOLDER PATTERN [CTEST-OPTION…]
tests() {
  local resume=()
  [[ ! -v _LOCKSTEP_RELEASE ]] || resume=(python3 -B "$root/tools/release_passes.py" "sanitizers/${1#build-}" "$reports")
  "${fixed_addresses[@]}" "${build_env[@]}" "${resume[@]}" ctest --test-dir "$root/$1" --output-on-failure -j4 \
    --no-tests=error -R "^($2)\$" "${@:3}"
  case $? in
    0) ;;
    130) exit 130 ;;
    *) status=1 ;;
  esac
}

take_lock
install_packages build agenda
release_lock

status=0
reports=$logs/sanitizer
rm -f -- "$reports".*
# A node's report must not be lost with the node's output.
export ASAN_OPTIONS=detect_stack_use_after_return=1:strict_string_checks=1:log_path=$reports
export UBSAN_OPTIONS=print_stacktrace=1:log_path=$reports
export TSAN_OPTIONS=halt_on_error=1:second_deadlock_stack=1:log_path=$reports
[[ -z ${NO_COLOR:-} ]] || export CLICOLOR=0
# The thread sanitizer wants its memory where kernels that randomize much do not leave it.
fixed_addresses=()
if setarch "$(uname -m)" -R true 2>/dev/null; then fixed_addresses=(setarch "$(uname -m)" -R); fi

# Each build takes long, so its results come before the next build.
sanitized build-asan sanitized address,undefined
LOCKSTEP_FUZZ_FRAMES=$texts tests build-asan "$alone"
LOCKSTEP_FUZZ_FRAMES=$frames tests build-asan "$fuzzed" --timeout 7200
LOCKSTEP_FUZZ_FILES=$files tests build-asan "$simulated"
tests build-asan "$from_outside|$hosted"
sanitized build-tsan sanitized_threads thread
tests build-tsan "$threaded|fabric[.]ping"
tests build-tsan "$from_outside|$hosted"

for report in "$reports".*; do
  [[ -e $report ]] || continue
  status=1
  printf '\n%s:\n' "$report"
  head -n 60 -- "$report"
done
if ((status == 0)); then
  printf 'sanitizers: nothing found; %s damaged frames and %s mutated requests\n' "$frames" "$frames"
else
  printf 'sanitizers: FINDINGS, see above\n'
fi
exit "$status"
