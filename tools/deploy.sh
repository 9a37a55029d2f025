#!/usr/bin/env bash
# Installs what the trials of tests/deploy take, and starts them; called by `./lockstep test deploy`.
set -uo pipefail
root=$(CDPATH='' cd -- "$(dirname -- "${BASH_SOURCE[0]}")/.." && pwd -P) || exit 70
# shellcheck source=tools/setup.sh
source "$root/tools/setup.sh"
trials=$root/tests/deploy/trials.py tools=$root/build/deploy/tools

for word; do [[ $word != --help && $word != -h ]] || exec python3 -B "$trials" --help; done
if ((EUID != 0)); then
  complain 'this test starts containers, which requires root; run it with sudo'
  exit 64
fi
cd -- "$root" || exit 70
take_lock
install_packages package image deploy
# Debian has none of these. Without them the trials that need them are left out, and named.
if [[ ! -e $tools/complete ]] && command -v micromamba >/dev/null; then
  rm -rf -- "$tools"
  run_step plain 'installing Terraform, Helm and Kubernetes from conda-forge' conda micromamba create --yes --prefix "$tools" \
    --override-channels --channel conda-forge terraform 'terraform-provider-google=7' 'terraform-provider-aws=6' \
    kubernetes-helm kubernetes-client kubernetes-server || failed 'installing from conda-forge' conda 'micromamba create'
  : >"$tools/complete"
fi
# Installed, the package would start a server.
if [[ ! -x $root/build/deploy/prometheus/usr/bin/promtool ]]; then
  run_step plain 'unpacking promtool' promtool "${build_env[@]}" sh -ec 'mkdir -p build/deploy && cd build/deploy
    apt-get download prometheus; dpkg-deb --extract prometheus_*.deb prometheus; rm prometheus_*.deb' ||
    failed 'unpacking promtool' promtool 'apt-get download prometheus'
fi
release_lock
"$root/lockstep" package --image >/dev/null || exit
exec "${build_env[@]}" python3 -B "$trials" "$@"
