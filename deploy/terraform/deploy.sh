#!/usr/bin/env bash
# Makes or changes the cluster of the example in the current folder, and waits until all its members vote.
#
#   deploy.sh [--yes] [OPTION OF terraform plan…]
#
# Shows Terraform's plan and asks, unless --yes. Fills the cloud's secret where it is empty, and founds the cluster where
# no member knows one. Replaces the machines that lack a listed service, one at a time.
# It can be said again at any point. TERRAFORM names another program, such as tofu.
# Exit codes: 0, 1 refused or declined, 64 usage, 75 the secret or the members are not there in time, otherwise Terraform's.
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

is_secret_listed() {
  local versions
  versions=$(eval "$(output list_secret)") || exit
  [[ -n $versions && $versions != None ]]
}

# Fills $work/secret by the command in the output $1. Returns 1 if the store lacks that version, and exits on other errors.
read_version() {
  local command
  command=$(output "$1") || exit
  if eval "$command" >"$work/version" 2>"$work/error"; then
    mv "$work/version" "$work/secret" || exit
  else
    grep -Eq 'NOT_FOUND|ResourceNotFoundException' "$work/error" || fail 1 "cannot read the secret: $(<"$work/error")"
    return 1
  fi
}

fill_secret() {
  # A second authority would split the members. The listing may lag behind a write, so the first version is read too.
  if is_secret_listed || read_version read_first_secret; then return; fi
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

# While machines are outdated, too few members may run the message log to elect its leader.
is_ready() {
  local said
  said=$(ask "$1/readyz?restart") || return 1
  [[ $said == ready || (-n $outdated && $(grep -oE '^\[-\] \w+' <<<"$said") == '[-] messages') ]]
}

# Whether all are ready, just these vote, and one may fail. Founds the cluster when all answer and none knows one.
is_whole() {
  local server said unfounded=0 whole=0
  for server in "${servers[@]}"; do
    said=$(ask --fail "$server/v1/members") || { waits="$server does not answer" && return 1; }
    [[ $said != *'"cluster_id":null'* ]] || unfounded=$((unfounded + 1))
    if [[ $said == *'"changing":false'* && $said != *'"counts":false'* && $(voters_in <<<"$said") == "$ids" ]] &&
      is_ready "$server"; then
      whole=$((whole + 1))
    else
      waits="$server is not ready, or not all members vote in all of their groups"
    fi
  done
  ((unfounded < ${#servers[@]})) || waits="the founding: $(ask --request POST "${servers[0]}/v1/admin/bootstrap")"
  ((unfounded == 0 && whole == ${#servers[@]}))
}

trust_members() {
  # The latest version may lag behind a write too.
  [[ -e $work/secret ]] || read_version read_secret || read_version read_first_secret ||
    fail 75 'the secret has no readable version yet; run this script again in a minute'
  # Clients may be reading it.
  openssl x509 -in "$work/secret" -out authority.pem.new
  mv authority.pem.new authority.pem
  sed -n 's/^LOCKSTEP_ADMIN_TOKEN=/Authorization: Bearer /p' "$work/secret" >"$work/header"
  IFS=, read -ra servers <<<"$(output servers)"
  IFS=, read -ra members <<<"$(output ids)"
  ids=$(printf '%s\n' "${members[@]}" | sort -n | paste -sd,)
}

# Sharding cannot be undone, so the operator has to ask for it.
refuse_unsharded() {
  local server
  for server in "${servers[@]}"; do
    # A member that has not caught up may not know yet.
    ask --fail --output /dev/null "$server/readyz" || continue
    [[ $(ask --fail "$server/v1/members") != *'"sharded":false'* ]] ||
      fail 1 'the calendar needs a sharded cluster, and this one is not; run lockstepctl shard 4, which cannot be undone, and then this script again'
  done
}

# The plan adds the output calendar, and an earlier run has created the cluster.
adds_calendar_to_cluster() {
  "$terraform" show -no-color "$work/plan" >"$work/shown"
  grep -Eq '^  \+ calendar +=' "$work/shown" && [[ $(output servers 2>/dev/null) == https://* ]] && is_secret_listed
}

# Whether every member runs every service. Sets outdated to the first member whose machine predates a service.
runs_services() {
  local place probe service status
  outdated='' lacks=''
  for place in "${!servers[@]}"; do
    for probe in "${probes[@]}"; do
      service=${probe%%:*}
      # curl exits with 7 if nothing listens at the port.
      status=$(ask --output /dev/null --write-out '%{http_code}' "${servers[place]%:*}:${probe#*:}" || echo ", exit $?")
      [[ $status != 200 ]] || continue
      lacks="member ${members[place]} does not run the service $service"
      [[ $status == 404 || $status == *'exit 7' ]] || continue
      # A machine that has published its key starts the election as soon as it has the others' keys.
      if [[ $service != election ]] ||
        ! ask --fail --output /dev/null "${servers[place]}/v1/kv/lockstep/election-keys/${members[place]}?forward=1"; then
        outdated=${members[place]}
        return 1
      fi
    done
  done
  [[ -z $lacks ]]
}

# Waits until the cluster is complete, or until it is whole and one machine has been outdated for a while.
await_members() {
  local told='' suspect='' since=0 complete
  SECONDS=0 waits=''
  while true; do
    complete=yes
    runs_services || complete=''
    if ! is_whole; then
      suspect=''
    elif [[ -n $complete ]]; then
      return
    else
      [[ ${probes[*]} != *calendar:* ]] || refuse_unsharded
      waits=$lacks
      [[ $outdated == "$suspect" ]] || suspect=$outdated since=$SECONDS
      [[ -z $suspect ]] || ((SECONDS - since < 20)) || return 0
    fi
    ((SECONDS < patience)) || fail 75 "$waits after $patience s; the machine's console shows why: read it with
  gcloud compute instances get-serial-port-output, or aws ec2 get-console-output --latest"
    [[ $waits == "$told" ]] || echo "waits: $waits" >&2
    told=$waits
    sleep 2
  done
}

deploy() {
  plan "$@"
  refuse_several
  if adds_calendar_to_cluster; then
    trust_members
    refuse_unsharded
  fi
  apply
  fill_secret
  trust_members
  read -ra probes <<<"$(output probes)"
  await_members
}

deploy "$@"
# A machine keeps the services that it was created with.
options=() replaced=' '
while (($#)); do
  case $1 in
    -replace) shift ;;
    -replace=*) ;;
    *) options+=("$1") ;;
  esac
  shift
done
while [[ -n $outdated ]]; do
  [[ $replaced != *" $outdated "* ]] || fail 75 "$lacks, even on a new machine; the machine's console shows why"
  echo "$lacks, so its machine is replaced next; its disk stays" >&2
  replaced+="$outdated " agreed=''
  deploy "${options[@]}" -replace="module.member[\"$outdated\"].$(output machine_resource)"
done
printf 'All %s members vote. To see them:\n  %s\n' "${#servers[@]}" "$(output lockstepctl)"
