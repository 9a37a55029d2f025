# shellcheck shell=bash disable=SC2154  # root comes from the script that sources this
# Set-up for ./lockstep and the scripts in tools/, which source this with `root` set: packages,
# configure, build. A step is skipped when a stamp says that it ended well for the same input, so
# one that failed or was interrupted is simply done again.

# The system's tools come before others of the same name (conda's, pyenv's), and nothing the caller
# exported for other builds reaches this one. A test puts stubs in LOCKSTEP_SYSTEM_PATH.
readonly logs=$root/build/log
readonly toolchain=$root/build/toolchain
readonly system_path=${LOCKSTEP_SYSTEM_PATH-/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin}
build_env=(env)
for name in ${!CMAKE@} ${!CTEST@} CC CXX CPPFLAGS CFLAGS CXXFLAGS LDFLAGS CPATH C_INCLUDE_PATH \
  CPLUS_INCLUDE_PATH LIBRARY_PATH COMPILER_PATH GCC_EXEC_PREFIX DEPENDENCIES_OUTPUT DESTDIR \
  MAKEFLAGS CLICOLOR_FORCE; do
  build_env+=(-u "$name")
done
build_env+=(PATH="$toolchain/bin:$system_path:$PATH" 'NINJA_STATUS=[%f/%t] ')
[[ -v CCACHE_DIR || -w ${HOME:-} ]] || build_env+=(CCACHE_DIR="$root/build/ccache")
# shellcheck source=tools/toolchain.sh
source "$root/tools/toolchain.sh"

complain() { printf 'lockstep: %s\n' "$*" >&2; }

on_terminal() { [[ -t 2 && ${TERM:-dumb} != dumb ]]; }

# add_work STEP: adds to `work` roughly what a step of ninja costs. Counting steps would overestimate the time left
# threefold, because the slowest steps come first and links take no time.
add_work() {
  case $1 in
    *Building*protocol_*/Unity/* | *Building*node_server*/Unity/*) work=$((work + 6)) ;;
    *Building*/Unity/*) work=$((work + 2)) ;;
    *Building*) work=$((work + 1)) ;;
  esac
}

# steps_ahead FOLDER TARGET…: prints the steps that ninja will take, or nothing if FOLDER is not built with ninja.
steps_ahead() {
  [[ -e $1/build.ninja ]] || return 0
  # With its own file, a dry run would end at the step that checks whether to configure again.
  [[ -L $1/dry_run.ninja ]] || ln -sf build.ninja "$1/dry_run.ninja" || return
  "${build_env[@]}" ninja -C "$1" -f dry_run.ninja -n "${@:2}" 2>&1
}

# work_ahead FOLDER TARGET…: the sum for all steps that ninja will take, or 0 if that is unknown.
work_ahead() {
  local work=0 step
  while read -r step; do add_work "$step"; done < <(steps_ahead "$@")
  printf '%s\n' "$work"
}

# progress_bar DONE TOTAL SECONDS [WORK_DONE WORK_TOTAL]: a bar, and an estimate of the time left once enough is done to
# make one.
progress_bar() {
  local done=$1 total=$2 spent=$3 bar='' left i
  for ((i = 0; i < 20; ++i)); do
    if ((i * total < done * 20)); then bar+='#'; else bar+='.'; fi
  done
  printf '[%s] %d/%d, %d s' "$bar" "$done" "$total" "$spent"
  ((spent >= 15 && done >= 4 && done < total)) || return 0
  if ((${4:-0} > 0 && ${4:-0} <= ${5:-0})); then done=$4 total=$5; fi
  left=$((spent * (total - done) / done))
  if ((left >= 90)); then
    printf ', about %d min left' $(((left + 30) / 60))
  else
    printf ', about %d s left' $((left / 10 * 10 + 10))
  fi
}

# Reads a command's output, appends it to a log and keeps one line of progress on stderr. Silent
# until there is something to tell: an up-to-date check prints nothing.
follow() {
  local label=$1 log=$2 kind=$3 line='' part start=$SECONDS told=-20 status=0
  local done=0 total=0 work=0 now='' shown=0
  while ((status == 0 || status > 128)); do
    IFS= read -r -t 0.5 part
    status=$?
    line+=$part
    if ((status == 0)); then
      printf '%s\n' "$line" >>"$log"
      case $kind in
        ninja)
          if [[ $line =~ ^\[([0-9]+)/([0-9]+)\]\ (.*) && ${BASH_REMATCH[3]} != Re-* ]]; then
            done=${BASH_REMATCH[1]} total=${BASH_REMATCH[2]}
            add_work "$line"
          elif [[ $line =~ ^\[\ *([0-9]+)%\]\ Building ]]; then  # from Make
            done=${BASH_REMATCH[1]} total=100
          fi
          ;;
        apt)
          if [[ $line =~ ^([0-9]+)\ upgraded,\ ([0-9]+)\ newly ]]; then
            total=$((3 * (BASH_REMATCH[1] + BASH_REMATCH[2])))
          elif [[ $line == Get:* || $line == Unpacking\ * || $line == Setting\ up\ * ]]; then
            done=$((done + 1 < total ? done + 1 : total))
          fi
          ;;
        plain) shown=1 ;;
      esac
      line=''
    fi
    if ((total > 0 || SECONDS - start >= 2)); then shown=1; fi
    ((shown)) || continue
    now="$label, $((SECONDS - start)) s"
    if ((total > 0)); then
      now="$label $(progress_bar "$done" "$total" $((SECONDS - start)) "$work" "${planned_work:-0}")"
    fi
    if on_terminal; then
      printf '\r\e[K%s' "$now" >&2
    elif ((SECONDS - told >= 20)); then
      printf '%s\n' "lockstep: $now" >&2
      told=$SECONDS
    fi
  done
  if [[ -n $line ]]; then printf '%s\n' "$line" >>"$log"; fi
  if ((!shown)); then return; fi
  if on_terminal; then printf '\r\e[K' >&2; fi
  complain "$label: ended after $((SECONDS - start)) s"
}

# run_step KIND LABEL LOG COMMAND…: runs it with its output in build/log/LOG.log.
run_step() {
  local kind=$1 label=$2 log=$logs/$3.log
  shift 3
  if ! : >"$log"; then
    complain "cannot write $log: build/ must belong to you; clone the repository yourself"
    exit 70
  fi
  "$@" </dev/null 2>&1 | follow "$label" "$log" "$kind"
  return "${PIPESTATUS[0]}"
}

# failed LABEL LOG COMMAND: what failed, where its log is and how that log ends. A compiler's log
# is shown from the first target that failed.
failed() {
  local label=$1 log=$logs/$2.log command=$3 first
  complain "failed: $label"
  printf '  command: %s\n  log:     %s\n' "$command" "$log" >&2
  first=$(grep -n '^FAILED: ' "$log" | grep -v -m 1 'FAILED: build.ninja' | cut -d: -f1)
  if [[ -n $first ]]; then
    tail -n "+$first" "$log" | head -n 30
  else
    tail -n 20 "$log"
  fi | cut -c 1-400 | sed 's/^/  | /' >&2
  if grep -q 'Killed signal terminated program' "$log"; then
    complain 'the compiler was killed, probably for lack of memory; free some, and repeat the command to continue'
  fi
  exit 70
}

# The packages of a group that are not installed, from one question to dpkg.
missing_packages() {
  local wanted
  mapfile -t wanted < <(sed 's/#.*//' "$root/tools/packages.txt" |
    while read -r package group _; do [[ $group != "$1" ]] || printf '%s\n' "$package"; done)
  ((${#wanted[@]})) || return 0
  dpkg-query -W -f '${Package} ${db:Status-Status}\n' "${wanted[@]}" 2>/dev/null |
    sed -n 's/ installed$//p' | sort -u |
    comm -13 - <(printf '%s\n' "${wanted[@]}" | sort -u)
}

# The missing packages of a group that only some releases have, if this release has them.
missing_where_known() {
  local package
  for package in $(missing_packages "$1?"); do
    [[ $(LC_ALL=C apt-cache policy "$package") != *'Candidate: '[0-9]* ]] || printf '%s\n' "$package"
  done
}

missing_in_groups() {
  local group
  for group in "$@"; do
    missing_packages "$group"
    missing_where_known "$group"
  done | sort -u
}

# Asks for the password here, where a person can see the question, if there is one to ask.
can_sudo() {
  command -v sudo >/dev/null && { sudo -n true 2>/dev/null || { [[ -t 2 ]] && sudo -v; }; }
}

# install_packages GROUP…: installs them with one call of apt. The stamp of a group is the list itself, and is void when
# dpkg's state is newer.
install_packages() {
  local group stamp unchecked=() missing as_root=() variable
  for group in "$@"; do
    stamp=$root/build/.packages-$group
    [[ $stamp -nt /var/lib/dpkg/status && $(<"$stamp") == "$(<"$root/tools/packages.txt")" ]] || unchecked+=("$group")
  done
  ((${#unchecked[@]})) || return 0
  # Elsewhere than on Debian the packages are the user's affair; configuring tells what is missing.
  command -v dpkg-query >/dev/null || return 0
  mapfile -t missing < <(missing_in_groups "${unchecked[@]}")
  if ((${#missing[@]})); then
    if ((EUID != 0)); then
      if ! can_sudo; then
        complain "these packages are missing: ${missing[*]}"
        complain "install them as root (apt-get install ${missing[*]}), then call this again"
        exit 70
      fi
      as_root=(sudo)
    fi
    as_root+=(env LC_ALL=C DEBIAN_FRONTEND=noninteractive PATH="$system_path:$PATH")
    for variable in http_proxy https_proxy no_proxy; do  # sudo drops these
      [[ -z ${!variable:-} ]] || as_root+=("$variable=${!variable}")
    done
    local apt=("${as_root[@]}" apt-get -q -o DPkg::Lock::Timeout=300)
    # An installation that was cut off leaves packages half configured, and apt refuses until they
    # are whole. Here and with old lists or a broken source, it is for install to say what is wrong.
    run_step plain 'finishing half-installed packages' dpkg "${as_root[@]}" dpkg --configure -a ||
      complain "dpkg --configure -a failed ($logs/dpkg.log); trying to repair with apt-get"
    run_step plain 'reading package lists' apt-update "${apt[@]}" update ||
      complain "apt-get update failed ($logs/apt-update.log); trying with the existing package lists"
    mapfile -t missing < <({ printf '%s\n' "${missing[@]}"; missing_in_groups "${unchecked[@]}"; } | sort -u)
    local install=(install -y --fix-broken --no-install-recommends "${missing[@]}")
    run_step apt "installing ${#missing[@]} packages and their dependencies" apt-install \
      "${apt[@]}" "${install[@]}" ||
      failed 'installing packages' apt-install "apt-get ${install[*]}"
  fi
  for group in "${unchecked[@]}"; do cp -- "$root/tools/packages.txt" "$root/build/.packages-$group"; done
}

# cached NAME [FOLDER]: a variable of CMake's cache.
cached() { sed -n "s/^$1:[A-Z]*=//p" "${2:-$root/build}/CMakeCache.txt" 2>/dev/null; }

# build_jobs [FOLDER]: how many compilers the cores and the memory allow (tools/cmake/compiler_memory.cmake).
build_jobs() {
  local jobs each free
  jobs=$(nproc) each=$(cached LOCKSTEP_COMPILER_MIB "${1:-}")
  if free=$("$root/tools/memory_limit.sh" MemAvailable) && ((free / ${each:=1600} < jobs)); then
    jobs=$((free > each ? free / each : 1))
  fi
  printf '%s\n' "$jobs"
}

# Whether the user has configured build/ with CMake, successfully and for this checkout.
is_users_build() {
  [[ $(cached CMAKE_HOME_DIRECTORY) -ef $root ]] || return 1
  case $(cached CMAKE_GENERATOR) in
    *Makefiles) [[ -e $root/build/Makefile ]] ;;
    *) [[ -e $root/build/build.ninja && ! -e $root/build/.configured ]] ;;
  esac
}

# build_as_configured TARGET…: builds in build/ with the user's generator, compiler, options and environment.
build_as_configured() {
  local type
  type=$(cached CMAKE_BUILD_TYPE)
  [[ ${type:-Release} == Release ]] || complain "using your $type build; delete build/ to get a Release build"
  [[ $(cached CMAKE_GENERATOR) != *Makefiles ]] || set -- "${@/#build.ninja/cmake_check_build_system}"
  local make=("$(cached CMAKE_COMMAND)" --build "$root/build" -j "$(build_jobs)" --target "$@")
  run_step ninja building build env 'NINJA_STATUS=[%f/%t] ' "${make[@]}" ||
    failed 'building with your CMake options (delete build/ to use the default ones)' build "${make[*]@Q}"
}

# build FOLDER 'TARGET…' CMAKE-OPTION…: configures FOLDER if need be, then builds the targets there.
build() {
  local folder=$1 targets stamp=$1/.configured where='' suffix='' planned_work
  read -ra targets <<<"$2"
  shift 2
  if [[ $folder != "$root/build" ]]; then
    where=" ${folder##*/}" suffix=${folder##*/build}
  elif is_users_build; then
    build_as_configured "${targets[@]}"
    return
  fi
  local configure=(cmake --fresh -S "$root" -B "$folder" -G Ninja "$@")
  local inputs="${configure[*]} $gcc_version $cmake_version"
  # A stamp of another checkout or of other options is as good as none. An empty stamp only marks the folder as ours.
  if [[ ! -e $stamp || $(<"$stamp") != "$inputs" ]]; then
    install_compilers
    mkdir -p -- "$folder" && : >"$stamp"
    run_step plain "configuring$where" "configure$suffix" "${build_env[@]}" "${configure[@]}" || {
      rm -f -- "$root"/build/.packages-*
      failed "configuring$where" "configure$suffix" "${configure[*]@Q}"
    }
    printf '%s' "$inputs" >"$stamp"
  fi
  local make=(ninja -C "$folder" -j "$(build_jobs "$folder")" "${targets[@]}")
  planned_work=$(work_ahead "$folder" "${targets[@]}")
  run_step ninja "building$where" "build$suffix" "${build_env[@]}" "${make[@]}" || {
    rm -f -- "$root"/build/.packages-*
    # Ninja configures again by itself when a CMakeLists.txt changes; after a failure start afresh.
    if grep -q "rebuilding 'build.ninja'" "$logs/build$suffix.log"; then : >"$stamp"; fi
    failed "building$where" "build$suffix" "${make[*]@Q}"
  }
}

# One set-up at a time: a second shell waits for the first. Commands that set-up starts hold the lock
# too, so that it stands until the last of them has ended, even when the shell is killed.
take_lock() {
  if ! mkdir -p -- "$logs" || ! : >>"$root/build/.lock"; then
    complain "cannot write $root/build: it must belong to you; clone the repository yourself"
    exit 70
  fi
  trap 'on_terminal && printf "\r\e[K" >&2; complain "interrupted; run the command again to resume"
    exit 130' INT
  exec {lock}<"$root/build/.lock"
  flock -n "$lock" && return
  complain 'another ./lockstep is setting up here; waiting for it'
  flock "$lock"
}

release_lock() {
  exec {lock}<&-
  trap - INT
}

set_up_packages() {
  take_lock
  install_packages "$1"
  [[ $1 != build ]] || install_compilers
  release_lock
}

# Builds the manual's site in build/site, from where an installation takes it. Those who cannot install MkDocs get an
# installation without the site.
set_up_site() {
  if ((EUID == 0)) || can_sudo; then set_up_packages docs; fi
  if "${build_env[@]}" sh -c 'command -v mkdocs' >/dev/null; then
    "${build_env[@]}" python3 -B "$root/tools/docs_command.py" --no-open >/dev/null || exit
  else
    complain 'the manual is included only as Markdown; for the site, install the packages mkdocs and mkdocs-material'
  fi
}

# Python is the first one found, as for every other tool; CMake alone would take the newest.
readonly plain_build=(-DCMAKE_BUILD_TYPE=Release -DCMAKE_CXX_COMPILER=g++
  -DPython3_FIND_STRATEGY=LOCATION)

# is_up_to_date PROGRAM…: whether these programs are there, and nothing in the checkout or of the system's packages
# changed since set_up began to build them. Ninja takes ten times as long to say so.
is_up_to_date() {
  local program stamp
  for program in "$@"; do
    stamp=$root/build/.built-$program
    # A checkout that was moved is another one.
    [[ -x $root/build/$program && -e $stamp && $(<"$stamp") == "$root" && ! /var/lib/dpkg/status -nt $stamp ]] || return 1
    [[ -z $(find "$root" -mindepth 1 \( -path "$root/build*" -o -path "$root/.git" -o -path "$root/results" \
      -o -name __pycache__ \) -prune -o -cnewer "$stamp" -print -quit 2>&1) ]] || return 1
  done
}

# is_compiled PROGRAM: whether the program is there, and needs at most a link to be up to date.
is_compiled() {
  local steps
  is_up_to_date "$1" && return
  [[ -x $root/build/$1 ]] && steps=$(steps_ahead "$root/build" "$1") && [[ $steps != *Building* ]]
}

# set_up TARGET…: packages, and a Release build of the targets in build/. `programs` stands for all programs and
# installed libraries, like the target of that name in CMakeLists.txt. A caller that captures stderr names another
# descriptor in _LOCKSTEP_PROGRESS, so that its user sees the progress.
set_up() {
  local target targets=()
  for target in "$@"; do
    if [[ $target == programs ]]; then
      targets+=(lockstep lockstepd lockstepctl lockstep-processes lockstep-bench-node lockstep-serve lockstep-debug
        lockstep_author_main)
    else
      targets+=("$target")
    fi
  done
  mapfile -t targets < <(printf '%s\n' "${targets[@]}" | awk '!seen[$0]++')
  if is_up_to_date "${targets[@]}"; then return; fi
  take_lock
  is_users_build || install_packages build
  for target in "${targets[@]}"; do printf '%s' "$root" >"$root/build/.building-$target"; done
  build "$root/build" "${targets[*]}" "${plain_build[@]}"
  for target in "${targets[@]}"; do mv -- "$root/build/.building-$target" "$root/build/.built-$target"; done
  release_lock
} 2>&"${_LOCKSTEP_PROGRESS:-2}"
