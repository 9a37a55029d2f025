#!/usr/bin/env bash
# Installs what the trials of tests/deploy take, and starts them; called by `./lockstep test deploy`.
set -uo pipefail
root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P) || exit 70
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"
trials=$root/tests/deploy/trials.py tools=$root/build/deploy/tools

[[ " $* " != *' --help '* && " $* " != *' -h '* ]] || exec python3 -B "$trials" --help
if ((EUID != 0)); then
  complain 'the machines of this test are containers, which take root; say it with sudo'
  exit 64
fi
take_lock
for group in package image deploy; do install_packages "$group"; done
# Debian has none of these, or starts a server with it. Without them the trials that need them are left out, and named.
if [[ ! -e $tools/complete ]] && command -v micromamba >/dev/null; then
  rm -rf -- "$tools"
  run_step plain 'installing Terraform, Helm, Kubernetes and promtool from conda-forge' conda micromamba create --yes --prefix "$tools" \
    --override-channels --channel conda-forge terraform 'terraform-provider-google=7' 'terraform-provider-aws=6' \
    kubernetes-helm kubernetes-client kubernetes-server prometheus || failed 'installing from conda-forge' conda 'micromamba create'
  : >"$tools/complete"
fi
release_lock
"$root/lockstep" package --image >/dev/null || exit
exec "${build_env[@]}" python3 -B "$trials" "$@"
