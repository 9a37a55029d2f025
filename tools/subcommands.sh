# shellcheck shell=bash disable=SC2034,SC2154  # the variables are shared with the script that sources this file
# Help, completion and dispatch from tools/subcommands.txt, for ./lockstep and for the installed command.
#
# The caller sets `root`, `own_name` (for the help), `programs` (their folder) and `build_env`. The caller also
# defines `is_available` and `prepare`, which look at the current row, `help_footer`, and the runners that are not here.

caller_path=$PATH
mapfile -t rows < <(sed -E '/^(#|$)/d; s/ *\| */|/g' "$root/tools/subcommands.txt")

read_row() { IFS='|' read -r name arguments where targets packages runner summary <<<"$1"; }

help() {
  local row heading='' usage ascii
  printf 'Lockstep: run distributed protocols in a deterministic simulator and on real nodes.\n\n'
  for row in "${rows[@]}"; do
    read_row "$row"
    [[ -n $runner ]] || heading=$'\n'$name$'\n'
    if [[ -z $summary ]] || ! is_available; then continue; fi
    usage="$name $arguments"
    ascii=${usage//…/.} # has the same length in every locale
    printf '%s  %s %s%*s%s\n' "$heading" "$own_name" "$usage" $((19 - ${#ascii})) '' "$summary"
    heading=''
  done
  printf '\n%s --version prints the version.' "$own_name"
  printf '\n%s SUBCOMMAND --help lists the options of a subcommand.' "$own_name"
  help_footer
}

completion() {
  local row names=()
  for row in "${rows[@]}"; do
    read_row "$row"
    if [[ -n $summary && " ${names[*]} " != *" $name "* ]] && is_available; then names+=("$name"); fi
  done
  exec "$programs/lockstep" --completion "$@" "${names[@]}"
}

is_partial() { [[ $1 =~ ^lockstep-(run|fuzz|engine) ]]; }

program() { exec "$programs/${targets%% *}" "$@"; }

simulator() { _LOCKSTEP_UNPACK=$root/tools/unpack.py program "$name" "$@"; }

# Debian's packages belong to Debian's Python, which comes first in the PATH of build_env. Protocols keep the caller's.
with_debian_python() {
  exec "${build_env[@]}" LOCKSTEP_PYTHON="${LOCKSTEP_PYTHON:-$(PATH=$caller_path command -v python3)}" "$@"
}

report() { with_debian_python "$programs/$targets" report "$@"; }

# PYTHONSAFEPATH hides a module named "plots" in the current directory.
plots() { with_debian_python PYTHONPATH="$root" PYTHONSAFEPATH=1 python3 -B -m plots "$name" "$@"; }

tool() {
  [[ $1 == *.py ]] || exec "$root/tools/$1" "${@:2}"
  exec "${build_env[@]}" PYTHONPATH="$root/tools" python3 -B "$root/tools/$1" "${@:2}"
}

# A tool that starts users' protocols, which need the caller's Python and its packages.
launcher() { exec python3 -B "$root/tools/$1" "${@:2}"; }

# Further arguments of `demo` are flags or scenarios. Any other word is a misspelt name, which is not worth a build.
check_demo_name() {
  [[ $name == demo && ${1:--} != -* && $1 != *.json && ! -e $1 ]] || return 0
  local names
  names=$(printf '%s\n' "${rows[@]}" | sed -n 's/^demo \([a-z]*\)|.*/\1/p')
  printf "lockstep: there is no demo '%s'; choose one of %s\n" "$1" "${names//$'\n'/, }" >&2
  exit 64
}

names_python_file() {
  local word
  for word in "$@"; do [[ ${word,,} != *.py ]] || return 0; done
  return 1
}

# For `help WORD…`: whether the words name a subcommand.
is_subcommand() {
  local row
  for row in "${rows[@]}"; do
    read_row "$row"
    if [[ $name == "$*" && -n $runner ]] && is_available; then return 0; fi
  done
  return 1
}

# Released versions printed the overview after any words, so an unknown flag is no error here.
wants_overview() {
  local word
  for word in "$@"; do [[ $word != -* || $word =~ ^(--json|--help|-h)$ ]] || return 0; done
  (($# == 0))
}

dispatch() {
  local row found='' words=1
  case ${1:-} in
    '') help >&2; exit 64 ;;
    -h | --help) help; exit ;;
    help)
      if wants_overview "${@:2}"; then help; exit; fi
      if is_subcommand "${@:2}"; then set -- "${@:2}" --help; fi ;;
  esac
  for row in "${rows[@]}"; do
    case $row in
      "$1|FILE.py|"*) if names_python_file "$@" || { read_row "$found" && ! is_available; }; then found=$row; fi ;;
      "$1|"*) found=$row ;;
      "$1 ${2:-}|"*) found=$row words=2 ;;
    esac
  done
  read_row "$found"
  # The simulator rejects an unknown subcommand, and suggests a similar one.
  [[ -n $found ]] || name=$1 where=anywhere targets=lockstep runner=simulator
  shift "$words"
  check_demo_name "$@"
  prepare "$@"
  $runner "$@"
}
