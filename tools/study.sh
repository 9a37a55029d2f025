#!/usr/bin/env bash
# Carries out a study of scenarios/studies, or one in a folder of its own; called by `./lockstep study`.
# Exit code: that of the first step that fails; 64 where there is no such study.
set -euo pipefail
root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
command=$root/lockstep
[[ -e $command ]] || command=${_LOCKSTEP_COMMAND:-lockstep} # pip installs the command elsewhere

usage() {
  echo 'Usage: lockstep study NAME|FOLDER [--format svg,pdf,png] [--set PATH=VALUE…] [--on processes|hosts FILE]'
  echo
  echo 'Run a prepared experiment and plot it in results/studies/NAME/<stamp>/. Available studies:'
  local page
  for page in "$root"/scenarios/studies/*/README.md; do
    printf '  %-19s %s\n' "$(basename -- "${page%/*}")" "$(sed -n '1s/^# //p' "$page")"
  done
}

lockstep() {
  [[ $1 != plot && $1 != saturate || $formats == svg ]] || set -- "$@" --format "$formats"
  echo "+ lockstep ${*//"$STUDY"\//}" >&2
  command "$command" "$@"
}

# Where a claim does not hold, the figure is wanted all the more.
perform() {
  lockstep "$@" || status=$?
  ((status <= 1)) || exit "$status"
}

# Sets `on`, the flags `real` for the measured sweep, and the flags `both` for all sweeps.
split_flags() {
  on=simulator real=() both=()
  local clients=(--clients hosts)
  while (($#)); do
    [[ ! $1 =~ ^--(on|ssh|node|clients)= ]] || set -- "${1%%=*}" "${1#*=}" "${@:2}"
    case "$1 ${2-}" in
      '--on hosts')
        on=hosts
        real+=("$(cd -- "$START" && realpath -m -- "${3:-hosts.txt}")")
        shift $(($# > 2 ? 3 : 2))
        ;;
      '--on simulator' | '--on processes') on=$2 && shift 2 ;;
      --on\ *)
        echo "lockstep: --on: '${2-}' is no place to run; choose simulator, processes or hosts" >&2
        exit 64
        ;;
      --ssh\ ?*) real+=(--ssh "env -C ${START@Q} $2") && shift 2 ;;
      --node\ ?* | --clients\ ?*) real+=("$1" "$2") && clients=() && shift 2 ;;
      *) both+=("$1") && shift ;;
    esac
  done
  if [[ $on == simulator ]]; then both+=("${real[@]}"); else real+=("${clients[@]}"); fi
}

# The results lie outside of this call's folder, so that the next call can resume the measurement.
measure() {
  local scenario=$STUDY/$on/scenario.json
  [[ -f $scenario ]] || scenario=$STUDY/scenario.json
  perform sweep "$scenario" --out ../measured --quiet --on "$on" "${real[@]}" "${both[@]}"
  cp -R -- ../measured/*@"$on"/latest/. sweeps/measured
}

# These kinds of plot read the trace of a single run.
needs_trace() { grep -qE '"kind" *: *"(over_time|messages|roles)"' "$@" </dev/null; }

simulate_and_plot() {
  shopt -s nullglob
  local figures=("$STUDY"/figure*.json) scenario figure
  split_flags "$@"
  for scenario in "$STUDY"/scenario*.json; do
    perform sweep "$scenario" --out sweeps --quiet "${both[@]}"
    if needs_trace "${figures[@]}"; then perform run "$scenario" --out runs --quiet "${both[@]}"; fi
  done
  [[ $on == simulator ]] || measure
  for figure in "${figures[@]}"; do
    if [[ $on == simulator ]] || needs_trace "$figure" || grep -q '"data" *:' "$figure"; then
      lockstep plot "$figure" --out .
    else
      lockstep plot "$figure" sweeps/*-scenario sweeps/measured --out .
    fi
  done
  ((${#figures[@]})) || lockstep plot sweeps/* --name figure --out .
}

case ${1:---help} in
  -h | --help) usage && exit ;;
esac
STUDY=$1
[[ -f $STUDY/scenario.json ]] || STUDY=$root/scenarios/studies/$1
if [[ ! -f $STUDY/scenario.json ]]; then
  echo "lockstep: '$1' is neither a study nor a folder with a scenario.json; lockstep study lists the studies" >&2
  exit 64
fi
STUDY=$(realpath -- "$STUDY")
shift
formats=svg
words=()
while (($#)); do
  case $1 in
    --format=*) formats=${1#*=} ;;
    --format) formats=${2-} && shift $(($# > 1)) ;;
    *) words+=("$1") ;;
  esac
  shift
done
if [[ ! $formats =~ ^(svg|pdf|png)(,(svg|pdf|png))*$ ]]; then
  echo "lockstep: --format: '$formats' is not a list of formats; choose from svg,pdf,png" >&2
  exit 64
fi
set -- "${words[@]}"

home=$PWD/results/studies/${STUDY##*/}
mkdir -p -- "$home"
folder=$home/$(date -u +%Y%m%dT%H%M%SZ)-$$
mkdir -- "$folder"
START=$PWD
cd -- "$folder"
# Platforms and stories of the checkout are found as from its root, wherever the study lies.
ln -s -- "$root/scenarios" scenarios
[[ $STUDY != "$root"/scenarios/* ]] || STUDY=${STUDY#"$root"/}
status=0
if [[ -f $STUDY/steps.sh ]]; then
  # shellcheck source=/dev/null
  source "$STUDY/steps.sh"
else
  simulate_and_plot "$@"
fi
ln -sfn -- "${folder##*/}" "$home/latest"
for figure in figure*."${formats%%,*}"; do echo "results/studies/${STUDY##*/}/latest/$figure"; done
exit "$status"
