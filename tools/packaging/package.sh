#!/usr/bin/env bash
# Debian packages of the programs in build/, and the container image; called by `./lockstep package`.
# Exit codes: 0, 64 usage, 70 a step fails.
set -uo pipefail
root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/../.." && pwd -P) || exit 70
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"

usage() {
  cat <<'TEXT'
Usage: lockstep package [--image] [--quick] [--out FOLDER]

Builds the Debian packages lockstep, lockstep-node and lockstep-dev for this machine's architecture, and prints their paths.

  --image        also build a container image of the node; needs root
  --quick        skip the profile-guided optimisation of the simulator, which takes some minutes
  --out FOLDER   write the packages here, replacing older ones (default: build/packages)
TEXT
}

caller=$PWD out=$root/build/packages image='' quick='' optimized=''
while (($#)); do
  case $1:$# in
    -h:* | --help:*) usage && exit ;;
    --image:*) image=yes ;;
    --quick:*) quick=yes ;;
    --out:1) usage >&2 && exit 64 ;;
    --out:*) out=$(realpath -m -- "$2") && shift ;;
    *) usage >&2 && exit 64 ;;
  esac
  shift
done
if [[ -n $image ]] && ((EUID != 0)); then
  complain 'building the image requires root; run the command with sudo'
  exit 64
fi

# Later commits have higher versions, and so apt upgrades to them.
write_changelog() {
  local version
  version=$(sed -n 's/^project(lockstep VERSION \([0-9.]*\).*/\1/p' "$root/CMakeLists.txt")
  printf 'lockstep (%s+%s) stable; urgency=medium\n\n  * Built from commit %s.\n\n -- %s  %s\n' \
    "$version" "$(date -u -d "@$SOURCE_DATE_EPOCH" +%Y%m%d%H%M%S)" \
    "$(git -C "$root" describe --always --dirty --abbrev=12 --exclude='*' 2>/dev/null || echo unknown)" \
    "$(sed -n 's/^Maintainer: //p' debian/control)" "$(date -uR -d "@$SOURCE_DATE_EPOCH")" >debian/changelog
}

write_copyright() {
  printf '%s\n' 'Format: https://www.debian.org/doc/packaging-manuals/copyright-format/1.0/' '' 'Files: *' \
    "Copyright: $(sed -n 's/^Copyright (c) //p' "$root/LICENSE")" 'License: Expat'
  sed -n '/^Permission/,$p' "$root/LICENSE" | sed 's/^$/./; s/^/ /'
  printf '%s\n' '' 'Files: usr/lib/lockstep/runtime/*' 'Copyright: Free Software Foundation, Inc.' \
    'License: GPL-3+ with GCC Runtime Library exception' \
    ' The runtime libraries of GCC, whose source is at https://gcc.gnu.org. See /usr/share/common-licenses/GPL-3' \
    ' and https://www.gnu.org/licenses/gcc-exception-3.1.html.'
}

if [[ -z $quick ]] && is_users_build && [[ $(cached CMAKE_GENERATOR) != Ninja ]]; then
  complain 'optimising the simulator needs a Ninja build; add --quick, or delete build/'
  exit 70
fi
set_up_packages package
[[ -z $image ]] || set_up_packages image
set_up programs
set_up_site
[[ -n $quick ]] || set_up lockstep-train

take_lock
if [[ -z $quick ]]; then
  optimized=$root/build/optimized/lockstep
  run_step plain 'optimising the simulator' optimize "${build_env[@]}" \
    python3 -B "$root/tools/packaging/optimize.py" "$root/build" lockstep --jobs "$(build_jobs)" ||
    failed 'optimising the simulator (--quick skips this step)' optimize tools/packaging/optimize.py
fi
umask 022
stage=$root/build/packaging
rm -rf -- "$stage"
mkdir -p -- "$stage/lockstep" "$out" && cd -- "$stage/lockstep" && cp -r -- "$root/tools/packaging/debian" . || exit 70
: "${SOURCE_DATE_EPOCH:=$(git -C "$root" log -1 --format=%ct 2>/dev/null || date +%s)}"
export SOURCE_DATE_EPOCH
write_changelog
write_copyright >debian/copyright
run_step plain packing package "${build_env[@]}" CHECKOUT="$root" OPTIMIZED="$optimized" DEB_BUILD_OPTIONS=noautodbgsym \
  dpkg-buildpackage --build=binary --no-sign || failed packing package dpkg-buildpackage
if [[ -n $image ]]; then
  run_step plain 'making the image' image "${build_env[@]}" "$root/tools/packaging/image.sh" "$stage"/lockstep-node_*.deb "$stage" ||
    failed 'making the image' image tools/packaging/image.sh
fi
shopt -s nullglob
rm -f -- "$out"/lockstep{,-node,-dev}_*.deb
for file in "$stage"/*.deb "$stage"/*.tar; do
  mv -- "$file" "$out" || exit 70
  realpath --relative-base="$caller" -- "$out/${file##*/}"
done
rm -rf -- "$stage"
