#!/usr/bin/env bash
# Takes down the cluster of the example in the current folder.
#
#   destroy.sh [--disks] [--yes] [OPTION OF terraform plan…]
#
# The machines go. Disks, addresses and the secret stay and are paid for, and deploy.sh brings the same cluster back.
# With --disks everything goes, and the data with it. Shows Terraform's plan and asks, unless --yes.
set -euo pipefail
# shellcheck source=deploy/terraform/plan.sh
source "$(dirname -- "$(readlink -f -- "$0")")/plan.sh"

disks='' options=()
for word in "$@"; do
  if [[ $word == --disks ]]; then disks=yes options+=(-destroy); else options+=("$word"); fi
done
plan "${options[@]}" -var=running=false
# Where regions or name are not those of the deployment, a plan has other disks in place of these.
if [[ -z $disks ]] && "$terraform" show -no-color "$work/plan" >"$work/shown" &&
  grep -Eq '^ *# .*\.(google_compute_disk|aws_ebs_volume)\..*(replaced|destroyed)' "$work/shown"; then
  fail 1 'this would take disks; give the variables that deploy.sh had, or say --disks'
fi
apply
