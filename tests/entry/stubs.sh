# Shared by the tests of ./lockstep: a checkout in which every tool is a stub that records its calls.
# shellcheck shell=bash disable=SC2016  # the stubs expand what stands in single quotes

source_root=$(cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd -P)
folder=$(mktemp -d)
trap 'rm -rf -- "$folder"' EXIT
repo="$folder/check out/repo" stubs=$folder/stubs actions=$folder/actions calls=$folder/calls
failures=0 name=''

problem() {
  printf 'FAILED: %s: %s\n' "$name" "$1"
  printf 'exit code %s, stdout:\n%s\nstderr:\n%s\ncalls:\n%s\n' \
    "$code" "$(<"$folder/out")" "$(<"$folder/err")" "$(<"$calls")"
  failures=$((failures + 1))
}
has() { grep -qF -e "$2" "$folder/$1" || problem "$1 lacks: $2"; }
lacks() { ! grep -qF -e "$2" "$folder/$1" || problem "$1 has: $2"; }
is() { [[ $2 == "$3" ]] || problem "$1 is '$2', not '$3'"; }
action() { printf '%s\n' "$2" >"$actions/$1"; }

# A checkout of nothing but the entry, where every package is installed and every tool succeeds.
fresh() {
  name=$1
  rm -rf -- "$repo" "$actions" "$stubs"
  mkdir -p "$repo/tools" "$actions" "$stubs"
  cp "$source_root/lockstep" "$repo/"
  cp "$source_root"/tools/{subcommands.sh,subcommands.txt,setup.sh,toolchain.sh,memory_limit.sh,test.sh,test_records.py,determinism.sh,browser.sh,sanitizers.sh,packages.txt} "$repo/tools/"
  cat >"$stubs/stub" <<'STUB'
#!/usr/bin/env bash
tool=${0##*/}
if [[ $* == --version ]]; then exec cat "$ACTIONS/$tool.version"; fi
printf '%s %s\n' "$tool" "$*" >>"$CALLS"
if [[ -e $ACTIONS/$tool ]]; then source "$ACTIONS/$tool"; fi
STUB
  chmod +x "$stubs/stub"
  local tool
  for tool in cmake ninja ctest dpkg dpkg-query apt-get apt-cache sudo g++ micromamba; do
    ln -s stub "$stubs/$tool"
  done
  action g++.version 'x86_64-conda-linux-gnu-g++ (conda-forge gcc 16.2.0-7) 16.2.0'
  action cmake.version 'cmake version 4.4.4'
  action node.version v26.15.1
  action dpkg-query 'for package in "${@:4}"; do echo "$package installed"; done'
  # The program prints each argument in brackets and exits with 7 when told to `fail`.
  action ninja '[[ $5 != -n ]] || exit 0
  for target in "${@:5}"; do
    printf "%s\n" "#!/bin/bash" "printf \"<%s>\" \"\$@\"" "[[ \$1 != fail ]] || exit 7" >"$2/$target"
    chmod +x "$2/$target"
  done
  printf "%s\n" core.raft:quick:core_raft_tests::1 core.kv:quick:core_kv_tests: tidy.self_test:quick:: \
    "node:default:lockstepd lockstepctl::2" lint.changed:default::lint plots:full:lockstep:plot \
    dashboard.nodes:full:lockstepd:browser >"$2/tests.txt"
  echo "[1/1] Linking lockstep"'
}

# The targets that ninja was asked for, apart from its own file.
built() { sed -n 's/^ninja -C .* -j [0-9]* //p' "$calls" | grep -vx build.ninja | xargs; }

# entry WORD…: leaves its streams in out and err, its exit code in `code`, the stubs' calls in calls.
entry() {
  : >"$calls"
  CALLS=$calls ACTIONS=$actions LOCKSTEP_SYSTEM_PATH=$stubs PATH=$stubs:$PATH \
    "${program:-$repo/lockstep}" "$@" >"$folder/out" 2>"$folder/err" </dev/null
  code=$?
}
