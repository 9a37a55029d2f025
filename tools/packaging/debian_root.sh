#!/usr/bin/env bash
# debian_root.sh FOLDER OPTION…: a Debian 12 in that folder, by mmdebstrap with these options, from where this machine's apt
# takes Debian's own packages.
set -euo pipefail
folder=$1
shift
# shellcheck disable=SC2016  # apt puts its fields there
sources=$(apt-get indextargets --format '$(ORIGIN) $(COMPONENT) $(CODENAME) $(REPO_URI)' 'Identifier: Packages' |
  awk '$1 == "Debian" && $2 == "main" && $3 ~ /^bookworm(-updates|-security)?$/ { print "deb", $4, $3, "main" }' | sort -u)
if [[ -z $sources ]]; then
  echo "$0: apt has no package lists for Debian 12; run apt-get update on a Debian 12 system" >&2
  exit 70
fi
options=()
while read -r proxy; do options+=(--aptopt="$proxy"); done < <(apt-config dump | grep -i '^Acquire::https\?::Proxy')
exec mmdebstrap "${options[@]}" "$@" bookworm "$folder" - <<<"$sources"
