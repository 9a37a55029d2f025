#!/usr/bin/env bash
# The installed `lockstep`, which offers the subcommands that need no checkout. This script is installed in
# share/lockstep, beside the scenarios and plots. The programs are in lib/lockstep and bin.
set -uo pipefail

root=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")") || exit 70
prefix=${root%/*/*}
own_name=lockstep programs=$prefix/lib/lockstep build_env=(env)
# shellcheck source=tools/subcommands.sh
source "$root/tools/subcommands.sh"

refuse() {
  printf 'lockstep: %s\n' "$2" >&2
  exit "$1"
}

is_available() { [[ $where == anywhere ]]; }

help_footer() {
  printf '\n\n'
  "$programs/lockstep" --help | sed -n '/^  --completion/,$p'
}

prepare() {
  is_available || refuse 64 "$name needs the source code; run ./lockstep $name in a checkout"
  case $targets in
    lockstep-demo) targets=lockstep ;;
    lockstepd | lockstepctl)
      programs=$prefix/bin
      [[ -x $programs/$targets ]] || refuse 70 "this needs $targets; install the package lockstep-node"
      ;;
  esac
  if [[ $packages == plot ]]; then
    PATH=/usr/bin:$PATH # Debian's packages belong to Debian's Python
    python3 -c 'import importlib.util as u, sys; sys.exit(not all(map(u.find_spec, sys.argv[1:])))' \
      matplotlib pandas scipy 2>/dev/null ||
      refuse 70 'plotting needs Python packages; run apt-get install python3-matplotlib python3-pandas python3-scipy'
  fi
  if [[ $name == list && $# == 0 && ! -d scenarios ]]; then cd -- "$root" || exit 70; fi
}

demo() { program run "$root/scenarios/raft/leader_partitioned.json" --fabric simgrid "$@"; }

# The included scenarios have the same paths as in a checkout, unless the current directory has a file of that name.
resolved=()
for word in "$@"; do
  if [[ $word == scenarios/* && ! -e $word && -e $root/$word && ${resolved[*]: -1} != --out ]]; then word=$root/$word; fi
  resolved+=("$word")
done
dispatch "${resolved[@]}"
