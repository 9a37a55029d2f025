#!/usr/bin/env bash
# Prints the MiB of memory that a build may use: the smallest of /proc/meminfo's FIELD and the limits of this process's
# control groups. Inside a container, /proc/meminfo describes the host.
#
#   memory_limit.sh FIELD [ROOT]    FIELD is MemTotal or MemAvailable; a test passes a folder as ROOT
set -uo pipefail

readonly top=${2:-}
least=$(awk -v field="$1:" '$1 == field { print int($2 / 1024) }' "$top/proc/meminfo") && [[ -n $least ]] || exit 1

[[ ! -r $top/proc/self/cgroup ]] || while IFS=: read -r _ controllers group; do
  case ,$controllers, in
    ,,) mount=$top/sys/fs/cgroup name=memory.max ;;
    *,memory,*) mount=$top/sys/fs/cgroup/memory name=memory.limit_in_bytes ;;
    *) continue ;;
  esac
  group+=/
  while [[ $group == */* ]]; do
    group=${group%/*}
    [[ -r $mount$group/$name ]] || continue
    bytes=$(<"$mount$group/$name")
    if [[ $bytes =~ ^[0-9]+$ ]] && ((bytes >> 20 < least)); then least=$((bytes >> 20)); fi
  done
done <"$top/proc/self/cgroup"
printf '%s\n' "$least"
