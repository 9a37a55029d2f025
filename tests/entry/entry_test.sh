#!/usr/bin/env bash
# Tests ./lockstep without network, compiler or packages: every tool it calls is a stub that writes
# down how it was called and, where a case says so, does or prints something.
# shellcheck disable=SC2016  # the stubs expand what stands in single quotes
set -uo pipefail

# shellcheck source=tests/entry/stubs.sh
source "$(dirname -- "${BASH_SOURCE[0]}")/stubs.sh"

fresh 'help needs no set-up'
for word in help --help -h; do
  entry "$word"
  is 'exit code' "$code" 0
  has out './lockstep demo'
  has out './lockstep test'
  has out './lockstep run FILE'
  is 'the calls' "$(<"$calls")" ''
done
mkdir -p "$repo/docs/reference"
cp "$source_root/docs/reference/commands.md" "$repo/docs/reference/"
for case in 'test:./lockstep test quick' 'demo:--fabric' 'demo files:--fabric' \
  'run:Usage: lockstep run' 'list:Usage: lockstep list' \
  'bench sim:Usage: lockstep bench sim' 'ctl:Usage: lockstepctl'; do
  # shellcheck disable=SC2086  # one or two words
  entry ${case%%:*} --help
  is 'exit code' "$code" 0
  has out "${case#*:}"
  lacks out '```'
  is 'the calls' "$(<"$calls")" ''
done
for case in 'test:./lockstep test quick' 'demo files:--fabric' 'run:Usage: lockstep run' 'ctl:Usage: lockstepctl'; do
  # shellcheck disable=SC2086  # one or two words
  entry help ${case%%:*}
  is 'exit code' "$code" 0
  has out "${case#*:}"
done
entry help --no-such-flag
is 'exit code' "$code" 0
has out './lockstep run FILE'
entry
is 'exit code' "$code" 64
has err './lockstep demo'
[[ ! -e $repo/build ]] || problem 'help made a build folder'

fresh 'any other word is the program'"'"'s, with its arguments as they are'
entry run 'a b.json' '' '*' --set 'x="1 ms"'
is 'exit code' "$code" 0
is 'stdout' "$(<"$folder/out")" '<run><a b.json><><*><--set><x="1 ms">'
entry fail
is 'exit code' "$code" 7

fresh 'the second call asks nobody, and after a change it asks ninja alone'
entry run
has calls 'dpkg-query'
has calls 'cmake --fresh'
lacks calls 'apt-get'
lacks calls 'sudo'
entry run
is 'the calls' "$(<"$calls")" ''
action ninja 'echo "ninja: no work to do."'
touch -d '1 hour ago' "$repo/tools/older.cpp"
entry run
is 'the calls' "$(sed 's/-j [0-9]*/-j N/' "$calls")" "ninja -C $repo/build -j N lockstep-run"
is 'stderr' "$(<"$folder/err")" ''

fresh 'a changed list of packages is looked at again'
entry run
echo 'extra-package build # why' >>"$repo/tools/packages.txt"
entry run
has calls 'extra-package'

for case in '2025b-4:tzdata-legacy zstd' '(none):zstd'; do
  fresh "a package that only some releases have, with the candidate ${case%:*} after the update"
  action dpkg-query 'printf "%s installed\n" "${@:4}" | grep -v -e zstd -e tzdata-legacy'
  action apt-cache "! grep -q update \"\$CALLS\" || echo '  Candidate: ${case%:*}'"
  action sudo 'if [[ $1 == env ]]; then shift; env "$@"; fi'
  entry run
  has calls "--no-install-recommends ${case#*:}"
done

fresh 'demo runs its scenario from the root of the checkout'
demo='<run><scenarios/raft/leader_partitioned.json><--fabric><simgrid>'
entry demo --seed 3
is 'stdout' "$(<"$folder/out")" "$demo<--out><$repo/results/runs><--seed><3>"
cd -- "$repo" || exit 1
entry demo
is 'stdout' "$(<"$folder/out")" "$demo"
entry demo files --seed 3
is 'stdout' "$(<"$folder/out")" '<run><scenarios/demo/files.json><--fabric><simgrid><--seed><3>'
cd / || exit 1

fresh 'a misspelt demo builds nothing'
entry demo file
is 'exit code' "$code" 64
has err 'choose one of store, calendar, election, messages, files'
is 'the calls' "$(<"$calls")" ''

for case in demo:lockstep-run-raft 'demo election:lockstep-run-advanced_bully' \
  node:lockstepd 'ctl status:lockstepctl' list:lockstep \
  'run a.json:lockstep-run' 'fuzz a.py:lockstep-fuzz' 'show --on processes:lockstep-engine' \
  'serve:lockstep-serve' 'bench sim:lockstep' \
  'bench node:lockstep-bench-node lockstepd' \
  'test core.raft:core_raft_tests' 'test tidy:' 'test -N:' 'test quick:core_raft_tests core_kv_tests' \
  'test:core_raft_tests lockstepd lockstepctl' 'test rest:core_kv_tests' \
  'test default:core_raft_tests core_kv_tests lockstepd lockstepctl'; do
  fresh "${case%:*} builds only what it needs"
  # shellcheck disable=SC2086  # several words
  entry ${case%:*}
  is 'exit code' "$code" 0
  is 'the targets' "$(built)" "${case##*:}"
done

fresh 'the whole simulator serves every subcommand until one of its sources changes'
entry list
touch "$repo/build/build.ninja" "$repo/notes.txt"
link=$(<"$actions/ninja")
entry run
is 'the targets' "$(built)" lockstep
[[ ! -e $repo/build/.outdated-lockstep ]] || problem 'the whole simulator is marked as outdated'
touch "$repo/changed.cpp"
action ninja '[[ $5 != -n ]] || { echo "[1/2] Building CXX object"; exit; }'$'\n'"$link"
entry run
is 'the targets after a change' "$(built)" lockstep-run
[[ -e $repo/build/.outdated-lockstep ]] || problem 'the whole simulator is not marked as outdated'

fresh 'a long build shows a bar and the time left'
# shellcheck source=/dev/null disable=SC2034  # setup.sh reads root
bar() { (root=$repo && source "$repo/tools/setup.sh" && progress_bar "$@"); }
is 'the bar' "$(bar 10 40 60)" '[#####...............] 10/40, 60 s, about 3 min left'
is 'the bar' "$(bar 8 40 16)" '[####................] 8/40, 16 s, about 70 s left'
is 'the bar after the slowest steps' "$(bar 10 40 60 30 60)" '[#####...............] 10/40, 60 s, about 70 s left'
is 'the bar at the start' "$(bar 2 40 3)" '[#...................] 2/40, 3 s'

fresh 'a call through a link, from elsewhere'
ln -sf "$repo/lockstep" "$folder/link"
program=$folder/link entry list
is 'stdout' "$(<"$folder/out")" '<list>'

fresh 'the memory limits the number of compilers'
ln -s stub "$stubs/nproc"
action nproc 'echo 8'
entry run
for case in 4000:1600:2 4000:3600:1 900:1600:1 64000:3600:8; do
  IFS=: read -r free each jobs <<<"$case"
  printf '#!/bin/sh\necho %s\n' "$free" >"$repo/tools/memory_limit.sh"
  echo "LOCKSTEP_COMPILER_MIB:INTERNAL=$each" >"$repo/build/CMakeCache.txt"
  rm "$repo/build/lockstep-run"
  entry run
  has calls "-j $jobs lockstep-run"
done

fresh 'mutants installs what a build needs and leaves the build to its own script'
ln -s stub "$stubs/python3"
action python3 'exit 1'
entry mutants figure_8 --seeds 5
is 'exit code' "$code" 1
has calls 'dpkg-query'
has calls "python3 -B $repo/tools/mutants.py figure_8 --seeds 5"
lacks calls 'ninja -C'

fresh 'mutants with a Python file builds the fuzzer, wherever the file is named'
ln -s stub "$stubs/python3"
action python3 'exit 2'
entry mutants --strict vote.py --jobs 1
is 'exit code' "$code" 2
has calls 'lockstep-fuzz'
has calls "python3 -B $repo/tools/mutants_protocol.py --strict vote.py --jobs 1"

fresh 'mutants examples builds the simulator for its script'
ln -s stub "$stubs/python3"
action python3 'exit 1'
entry mutants examples paxos
has calls 'ninja -C'
has calls "python3 -B $repo/tools/mutants_examples.py paxos"

fresh 'bench files builds the real nodes, and its own script measures'
ln -s stub "$stubs/python3"
action python3 'exit 69'
entry bench files --size 64
is 'exit code' "$code" 69
has calls 'ninja -C'
has calls "python3 -B $repo/tools/bench/files.py --size 64"
rm -r "$repo/build"
entry bench files --help
is 'the calls' "$(<"$calls")" "python3 -B $repo/tools/bench/files.py --help"

for script in 'bench sharing:tools/bench/sharing.py' 'bench lasting:tools/bench/lasting.py' 'test lasting:tests/node/lasting.py'; do
  fresh "${script%%:*} builds the real nodes, and its own script does the rest"
  ln -s stub "$stubs/python3"
  action python3 'exit 70'
  read -ra words <<<"${script%%:*}"
  entry "${words[@]}" reboots
  is 'exit code' "$code" 70
  has calls 'ninja -C'
  has calls " $repo/${script#*:}"
done

fresh 'plot installs what drawing needs, builds nothing, and passes its words and exit code on'
ln -s stub "$stubs/python3"
action python3 'echo "modules from: $PYTHONPATH"; exit 65'
action dpkg-query 'for package in "${@:4}"; do
  [[ $package == python3-matplotlib ]] || echo "$package installed"
done'
action sudo 'if [[ $1 == env ]]; then shift; env "$@"; fi'
entry plot 'a b.json' --format svg,pdf
is 'exit code' "$code" 65
has calls 'install -y --fix-broken --no-install-recommends python3-matplotlib'
has calls 'python3 -B -m plots plot a b.json --format svg,pdf'
has out "modules from: $repo"
lacks calls 'ninja -C'
entry reproduce raft_figure_16
has calls 'ninja -C'
has calls 'python3 -B -m plots reproduce raft_figure_16'

fresh 'the simulator gets the programs and packages that it asks for'
action dpkg-query 'printf "%s installed\n" "${@:4}" | grep -v -e weasyprint -e parallel'
action sudo 'if [[ $1 == env ]]; then shift; env "$@"; fi'
entry report 'a b.pdf' --engine parallel
is 'stdout' "$(<"$folder/out")" '<report><a b.pdf><--engine><parallel>'
lacks calls 'apt-get'
printf '%s\n' '#!/bin/bash' '"$_LOCKSTEP_SET_UP" "${@:2}"' | tee "$repo/build/lockstep-engine" >"$repo/build/lockstep-run"
chmod +x "$repo/build/lockstep-run"
cp "$repo/build/.built-lockstep-engine" "$repo/build/.built-lockstep-run"
entry report --set-up-packages report
has calls '--no-install-recommends weasyprint'
entry sweep --set-up-packages parallel
has calls '--no-install-recommends parallel'
entry run --set-up-program lockstep-serve
is 'the targets' "$(built)" lockstep-serve
entry run --set-up-program lockstep-serve
is 'the calls' "$(<"$calls")" ''
touch "$repo/changed.cpp"
entry --set-up-program lockstep-serve
is 'the targets after a change' "$(built)" lockstep-serve

fresh 'the installed command has the same table'
prefix=$repo/usr
mkdir -p "$prefix"/{bin,lib/lockstep,share/lockstep}
cp -r "$repo/tools" "$prefix/share/lockstep/"
cp "$source_root/tools/packaging/lockstep.sh" "$prefix/share/lockstep/lockstep"
for file in lib/lockstep/lockstep{,-serve} bin/lockstepctl; do ln -s "$stubs/stub" "$prefix/$file"; done
installed() { program=$prefix/share/lockstep/lockstep entry "$@"; }
for case in 'run a:lockstep run a' 'bench sim:lockstep bench sim' 'serve a:lockstep-serve a' 'ctl a:lockstepctl a' \
  'demo:lockstep run /' 'demo files:scenarios/demo/files.json' \
  '--completion bash:lockstep --completion bash demo cluster run'; do
  # shellcheck disable=SC2086  # several words
  installed ${case%:*}
  has calls "${case#*:}"
  lacks calls reproduce
done
ln -s stub "$stubs/python3"
installed mutants --help
has calls 'tools/mutants_protocol.py --help'
installed --help
has out '  lockstep run FILE'
lacks out 'checkout'
installed bench files
is 'exit code' "$code" 64
installed node
has err 'install the package lockstep-node'

# These cases use the real CMake on a project that needs no compiler.
for case in 'Unix Makefiles:make' 'Ninja:ninja'; do
  command -v "${case#*:}" >/dev/null || continue
  fresh "a build that the user configured for ${case%:*} is kept"
  rm "$stubs"/{cmake,ninja}
  cat >"$repo/CMakeLists.txt" <<'CMAKE'
cmake_minimum_required(VERSION 4.4)
project(stand_in NONE)
add_subdirectory(tools)
file(WRITE ${CMAKE_BINARY_DIR}/tests.txt "cli:quick:lockstep:\n")
CMAKE
  echo 'add_custom_target(lockstep cp /bin/echo ../lockstep)' >"$repo/tools/CMakeLists.txt"
  cmake -S "$repo" -B "$repo/build" -G "${case%:*}" -DCMAKE_BUILD_TYPE=Debug >/dev/null
  cp "$repo/build/CMakeCache.txt" "$folder/cache"
  entry list
  is 'stdout' "$(<"$folder/out")" list
  is 'the calls' "$(<"$calls")" ''
  has err 'using your Debug build'
  entry node
  is 'exit code without the target' "$code" 70
  entry test default
  has calls '-R ^(cli)$'
  cmp -s "$repo/build/CMakeCache.txt" "$folder/cache" || problem 'the configuration has changed'

  name="a failed configuration for ${case%:*} is replaced"
  rm -f "$repo"/build/{Makefile,build.ninja,lockstep}
  for tool in cmake ninja; do ln -s stub "$stubs/$tool"; done
  entry list
  has calls 'cmake --fresh'
done

fresh 'an old compiler is refused where nothing can replace it'
action g++.version 'g++ (Debian 12.2.0-14) 12.2.0'
entry run
is 'exit code' "$code" 70
has err 'needs g++ 16 or later, but found 12.2.0'
lacks calls 'cmake --fresh'

name='micromamba replaces only the tools that are too old'
action micromamba.version 2.9.0
action micromamba 'mkdir -p "${@: -2:1}"'
entry run
is 'exit code' "$code" 0
has calls "--channel conda-forge --prefix $repo/build/toolchain/g++ gxx_impl_linux-"
lacks calls 'cmake=4.4'
mkdir "$repo/build/toolchain/g++/bin"
ln -s /bin/echo "$repo/build/toolchain/g++/bin/$(uname -m)-conda-linux-gnu-g++"
is 'what the compiler gets' "$("$repo/build/toolchain/bin/g++" a.cpp)" \
  "--sysroot=/ -specs=$repo/build/toolchain/g++/debian.specs a.cpp"

fresh 'a failed installation of CMake ends the set-up'
action cmake.version 'cmake version 4.3.9'
action micromamba.version 2.9.0
action micromamba 'echo "no network"; exit 1'
entry run
is 'exit code' "$code" 70
has err 'failed: installing cmake 4.4'
has err 'no network'

fresh 'later versions are accepted'
action cmake.version 'cmake version 4.10.0'
action g++.version 'g++ (GCC) 17.1.0'
entry run
is 'exit code' "$code" 0

fresh 'only what is missing is installed'
action dpkg-query 'for package in "${@:4}"; do
  case $package in ccache) ;; zstd) echo "zstd half-configured" ;; *) echo "$package installed" ;; esac
done'
# The stub of sudo runs what it is given, so this holds for root and for others alike.
action sudo 'if [[ $1 == env ]]; then shift; env "$@"; fi'
entry run
is 'exit code' "$code" 0
has calls 'dpkg --configure -a'
has calls 'apt-get -q -o DPkg::Lock::Timeout=300 update'
has calls 'install -y --fix-broken --no-install-recommends ccache zstd'

name='a failed installation'
rm -rf "$repo/build"
action apt-get '[[ $* == *update ]] || { echo "E: no space left"; exit 100; }'
entry run
is 'exit code' "$code" 70
has err 'failed: installing packages'
has err "command: apt-get install -y --fix-broken --no-install-recommends ccache zstd"
has err "$repo/build/log/apt-install.log"
has err 'E: no space left'
lacks calls 'cmake --fresh'
rm "$actions/apt-get"
entry run
has calls 'install -y'
is 'exit code' "$code" 0

if ((EUID == 0)) && command -v setpriv >/dev/null; then
  fresh 'without root and without sudo'
  action dpkg-query 'true'
  action sudo 'exit 1'
  chmod -R a+rwX "$folder"
  : >"$calls"
  chmod a+rw "$calls"
  CALLS=$calls ACTIONS=$actions LOCKSTEP_SYSTEM_PATH=$stubs PATH=$stubs:$PATH setpriv --reuid=65534 \
    --clear-groups "$repo/lockstep" run >"$folder/out" 2>"$folder/err" </dev/null
  code=$?
  is 'exit code' "$code" 70
  has err 'install them as root (apt-get install binutils ccache doctest-dev libboost-dev '
  lacks calls 'apt-get'
fi

fresh 'a failed build tells the command, the log and the first failed target'
action ninja 'printf "%s\n" "[1/3] fine" "FAILED: a.cpp.o" "g++ -c a.cpp" "a.cpp:1: error: no"; exit 1'
entry run
is 'exit code' "$code" 70
has err 'failed: building'
has err "'ninja' '-C' '$repo/build'"
has err "$repo/build/log/build.log"
has err 'a.cpp:1: error: no'
lacks err '| [1/3] fine'
lacks err 'lack of memory'

name='a killed compiler is explained'
action ninja 'printf "%s\n" "FAILED: a.cpp.o" "c++: fatal error: Killed signal terminated program cc1plus"; exit 1'
entry run
is 'exit code' "$code" 70
has err 'lack of memory'

name='CMake that fails inside ninja has spoken before ninja says so, and starts afresh'
action ninja 'printf "%s\n" "CMake Error at x:1" "FAILED: build.ninja" \
  "ninja: error: rebuilding '"'build.ninja'"': subcommand failed"; exit 1'
entry run
is 'exit code' "$code" 70
has err 'CMake Error at x:1'
entry run
has calls 'cmake --fresh'

fresh 'a failed or interrupted configuration is done again'
action cmake 'echo "CMake Error: nothing found"; exit 1'
entry run
is 'exit code' "$code" 70
has err 'failed: configuring'
has err 'CMake Error: nothing found'
lacks calls 'ninja -C'
rm "$actions/cmake"
entry run
has calls 'cmake --fresh'
is 'exit code' "$code" 0

name='a checkout that was moved is configured afresh'
mv "$repo" "$repo moved"
repo+=' moved'
entry run
has calls 'cmake --fresh'
repo=${repo% moved}
rm -rf "$repo moved"

fresh 'what the caller exported for other builds stays outside'
action cmake 'env >"$ACTIONS/seen"'
CXX=nope CXXFLAGS=-nope LDFLAGS=-nope CMAKE_GENERATOR=nope CPATH=/nope NINJA_STATUS=nope entry run
! grep -q nope "$actions/seen" || problem "cmake saw $(grep nope "$actions/seen")"
has calls '-DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_COMPILER=g++'

fresh 'two shells take turns'
action cmake 'echo begin >>"$ACTIONS/turns"; sleep 0.2; echo end >>"$ACTIONS/turns"'
action ninja "$(<"$actions/ninja")"'; cp "$ACTIONS/cmake" "$ACTIONS/turn"; source "$ACTIONS/turn"'
entry one &
entry two
wait
is 'the turns' "$(uniq -c <"$actions/turns" | awk '{ print $1 }' | sort -u)" 1

if command -v shellcheck >/dev/null; then
  name='shellcheck'
  cd -- "$source_root" || exit 1
  shellcheck -x lockstep .ci/run tools/*.sh tests/entry/*.sh >"$folder/out" 2>&1 ||
    problem 'it has something to say'
fi

((failures == 0)) || exit 1
printf 'every case of the entry passed\n'
