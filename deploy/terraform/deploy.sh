#!/usr/bin/env bash
# Makes or changes the cluster of the example in the current folder, and waits until all its members vote.
#
#   deploy.sh [--yes] [OPTION OF terraform plan…]
#
# Shows Terraform's plan and asks, unless --yes. Fills the cloud's secret where it is empty, and founds the cluster where
# no member knows one. It can be said again at any point. TERRAFORM names another program, such as tofu.
# Exit codes: 0, 1 refused or declined, 64 usage, 75 the members are not there in time, otherwise Terraform's.
set -euo pipefail
here=$(dirname -- "$(readlink -f -- "$0")")
# shellcheck source=deploy/terraform/plan.sh
source "$here/plan.sh"
patience=${DEPLOY_SECONDS:-900}

output() { "$terraform" output -raw "$1"; }

# Writes would be lost with a majority of the disks, and stop with a majority of the machines.
refuse_several() {
  local going
  going=$("$terraform" show -no-color "$work/plan" | sed -En \
    's/^ *# module\.member\["([0-9]+)"\]\.(google_compute_(instance|disk)|aws_(instance|ebs_volume))\..*(replaced|destroyed).*/\1/p' |
    sort -u | paste -sd' ')
  [[ $going != *' '* ]] || fail 1 "this would take machines or disks of members $going at once; change one member at a time"
}

fill_secret() {
  local versions
  # Only a store that says it has none gets one: another authority would part the members.
  versions=$(eval "$(output list_secret)")
  [[ -z $versions || $versions == None ]] || return 0
  "$here/../make-certificates.sh" "$work/tls" 1 >/dev/null
  {
    cat "$work/tls/authority.key" "$work/tls/authority.pem"
    printf 'LOCKSTEP_AUTH_FIRST_TOKEN=%s\nLOCKSTEP_ADMIN_TOKEN=%s\n' "$(openssl rand -hex 32)" "$(openssl rand -hex 32)"
  } >"$work/secret"
  eval "$(output write_secret)" <"$work/secret" >/dev/null
  rm -r "$work/tls"
}

# The token is in no command line.
ask() { curl --silent --max-time 10 --noproxy '*' --cacert authority.pem --header @"$work/header" "$@"; }

voters_in() { tr '{' '\n' | sed -n '/"role":"voter"/s/.*"id":\([0-9]*\).*/\1/p' | sort -n | paste -sd,; }

# Whether all are ready, just these vote, and one may fail. Founds the cluster when all answer and none knows one.
is_whole() {
  local server said unfounded=0 whole=0
  for server in "${servers[@]}"; do
    said=$(ask --fail "$server/v1/members") || { waits="$server does not answer" && return 1; }
    [[ $said != *'"cluster_id":null'* ]] || unfounded=$((unfounded + 1))
    if [[ $said == *'"changing":false'* && $said != *'"counts":false'* && $(voters_in <<<"$said") == "$ids" ]] &&
      ask --fail --output /dev/null "$server/readyz?restart"; then
      whole=$((whole + 1))
    else
      waits="$server is not ready, or not all members vote in all of their groups"
    fi
  done
  ((unfounded < ${#servers[@]})) || waits="the founding: $(ask --request POST "${servers[0]}/v1/admin/bootstrap")"
  ((unfounded == 0 && whole == ${#servers[@]}))
}

plan "$@"
refuse_several
apply

fill_secret
eval "$(output read_secret)" >"$work/secret"
# Clients may be reading it.
openssl x509 -in "$work/secret" -out authority.pem.new
mv authority.pem.new authority.pem
sed -n 's/^LOCKSTEP_ADMIN_TOKEN=/Authorization: Bearer /p' "$work/secret" >"$work/header"
IFS=, read -ra servers <<<"$(output servers)"
ids=$(output ids | tr , '\n' | sort -n | paste -sd,)
SECONDS=0 waits='' told=''
until is_whole; do
  ((SECONDS < patience)) || fail 75 "$waits after $patience s; the machine's console shows why: read it with
  gcloud compute instances get-serial-port-output, or aws ec2 get-console-output --latest"
  [[ $waits == "$told" ]] || echo "waits: $waits" >&2
  told=$waits
  sleep 2
done
printf 'All %s members vote. To see them:\n  %s\n' "${#servers[@]}" "$(output lockstepctl)"
