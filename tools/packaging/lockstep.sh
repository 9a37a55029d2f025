#!/usr/bin/env bash
# `lockstep` where it is installed: the words of ./lockstep that need no checkout. It lies in share/lockstep, beside
# scenarios and plots; the programs lie in lib/lockstep and bin.
set -uo pipefail

share=$(dirname -- "$(readlink -f -- "${BASH_SOURCE[0]}")") || exit 70
prefix=${share%/*/*}
program=$prefix/lib/lockstep/lockstep

refuse() {
  printf 'lockstep: %s\n' "$2" >&2
  exit "$1"
}

needs_node() { [[ -x $prefix/bin/lockstepd ]] || refuse 70 'this needs lockstepd; install the package lockstep-node'; }

# The stories that came along are called as in a checkout, unless this folder has a file of that name.
words=()
for word in "$@"; do
  if [[ $word == scenarios/* && ! -e $word && -e $share/$word && ${words[*]: -1} != --out ]]; then word=$share/$word; fi
  words+=("$word")
done
set -- "${words[@]}"

case ${1:-} in
  help | -h | --help)
    "$program" --help | sed '/^Subcommands (each/a\
  demo                      Simulate a partitioned Raft leader and write a report.\
  new                       Create a protocol of your own, in C++ or Python.\
  serve                     Run one real node of any protocol.\
  plot                      Plot results.\
  study                     Run a prepared experiment and plot its results.'
    ;;
  demo) exec "$program" run "$share/scenarios/raft/leader_partitioned.json" --fabric simgrid "${@:2}" ;;
  list)
    if (($# == 1)) && [[ ! -d scenarios ]]; then cd -- "$share" || exit 70; fi
    exec "$program" "$@"
    ;;
  plot)
    # Debian's packages belong to Debian's Python. -P: a folder "plots" of the caller is not ours.
    PATH=/usr/bin:$PATH
    python3 -c 'import importlib.util as u, sys; sys.exit(not all(map(u.find_spec, sys.argv[1:])))' \
      matplotlib pandas scipy 2>/dev/null ||
      refuse 70 'plotting needs Python packages; run apt-get install python3-matplotlib python3-pandas python3-scipy'
    PYTHONPATH=$share exec python3 -B -P -m plots "$@"
    ;;
  study) exec "$share/tools/study.sh" "${@:2}" ;;
  new) exec python3 -B "$share/tools/new.py" "${@:2}" ;;
  serve) exec "$program-serve" "${@:2}" ;;
  node | ctl)
    needs_node
    exec "$prefix/bin/lockstep${1/node/d}" "${@:2}"
    ;;
  --completion) exec "$program" "$@" demo new serve plot study node ctl ;;
  test | install | package | mutants | reproduce | agenda)
    refuse 64 "$1 needs the source code; run ./lockstep $1 in a checkout"
    ;;
  *)
    [[ ! "${1:-} ${2:-}" =~ ^bench\ (node|files|sharing|watches|lasting|journal|groups|agenda)$ ]] ||
      refuse 64 "bench $2 is not installed; run ./lockstep bench $2 in a checkout"
    exec "$program" "$@"
    ;;
esac
