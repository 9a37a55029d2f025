# shellcheck shell=bash
# For deploy.sh and destroy.sh: a plan of Terraform's is made, shown, and applied when the operator agrees.

terraform=${TERRAFORM:-terraform}
agreed=''

fail() {
  printf '%s: %s\n' "${0##*/}" "$2" >&2
  exit "$1"
}

if [[ " $* " == *' --help '* || " $* " == *' -h '* ]]; then
  sed -n '2,/^[^#]/s/^# \?//p' "$0"
  exit
fi
[[ -f main.tf ]] || fail 64 'say it in the folder of an example, such as examples/gcp_three_regions'
for tool in "$terraform" curl openssl; do command -v "$tool" >/dev/null || fail 64 "$tool is not installed; install it"; done
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT

plan() {
  local word options=()
  for word in "$@"; do
    if [[ $word == --yes ]]; then agreed=yes; else options+=("$word"); fi
  done
  "$terraform" init -input=false >/dev/null
  "$terraform" plan -out="$work/plan" "${options[@]}"
}

apply() {
  [[ -n $agreed ]] || read -rp 'Do this? Say yes: ' agreed || fail 1 'nothing was changed; without a terminal say --yes'
  [[ $agreed == yes ]] || fail 1 'nothing was changed'
  "$terraform" apply "$work/plan"
}
