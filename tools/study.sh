#!/usr/bin/env bash
# Carries out a study of scenarios/studies, or one in a folder of its own; called by `./lockstep study`.
# Exit code: that of the first step that fails; 64 where there is no such study.
set -euo pipefail
root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P)
command=$root/lockstep
[[ -e $command ]] || command=${_LOCKSTEP_COMMAND:-lockstep} # pip installs the command elsewhere

usage() {
  echo 'Usage: lockstep study NAME|FOLDER [--set PATH=VALUE…]'
  echo
  echo 'Run a prepared experiment and plot it in results/studies/NAME/<stamp>/. Available studies:'
  local page
  for page in "$root"/scenarios/studies/*/README.md; do
    printf '  %-19s %s\n' "$(basename -- "${page%/*}")" "$(sed -n '1s/^# //p' "$page")"
  done
}

lockstep() {
  echo "+ lockstep ${*//"$STUDY"\//}" >&2
  command "$command" "$@"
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

home=$PWD/results/studies/${STUDY##*/}
mkdir -p -- "$home"
folder=$home/$(date -u +%Y%m%dT%H%M%SZ)-$$
mkdir -- "$folder"
cd -- "$folder"
# Platforms and stories of the checkout are found as from its root, wherever the study lies.
ln -s -- "$root/scenarios" scenarios
[[ $STUDY != "$root"/scenarios/* ]] || STUDY=${STUDY#"$root"/}
status=0
if [[ -f $STUDY/steps.sh ]]; then
  # shellcheck source=/dev/null
  source "$STUDY/steps.sh"
else
  # Where a claim does not hold, the figure is wanted all the more.
  lockstep sweep "$STUDY/scenario.json" --out sweeps --quiet "$@" || status=$?
  ((status <= 1)) || exit "$status"
  lockstep plot "$STUDY/figure.json" sweeps/* --out .
fi
ln -sfn -- "${folder##*/}" "$home/latest"
echo "results/studies/${STUDY##*/}/latest/figure.svg"
exit "$status"
