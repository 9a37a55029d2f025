#!/usr/bin/env bash
# image.sh PACKAGE FOLDER: the container image of the node, from the package lockstep-node and the libraries of the Debian
# that this machine takes its packages from. It has no base image and no shell.
set -euo pipefail
package=$1 folder=$2
work=$(mktemp -d)
trap 'rm -rf -- "$work"' EXIT
files=$work/files

# What the programs load; what the package's scripts need stays out.
libraries=$(dpkg-deb --field "$package" Depends | tr , '\n' | awk '$1 ~ /^(lib|zlib)/ { print $1 }' | paste -sd,)
"$(dirname -- "$0")/debian_root.sh" "$files" --variant=extract --include="$libraries,tzdata,coreutils"
# Of coreutils only install stays, with which the Helm chart gives a signing key the mode that the node demands.
find "$files"/{bin,usr/bin,usr/sbin}/ ! -type d ! -name install -delete
rm -rf -- "${files:?}"/usr/{libexec/coreutils,share/{info,locale,man}}
dpkg-deb --fsys-tarfile "$package" | tar -x -C "$files" ./usr/bin ./usr/lib/lockstep/runtime \
  ./usr/share/doc/lockstep-node/copyright
find "$files/usr/share/doc" -type f ! -name copyright -delete
rm -rf -- "${files:?}"/{dev/*,etc/apt,etc/hostname,etc/resolv.conf,var/cache,var/lib/apt,usr/lib/*/gconv}
echo 'lockstep:x:7000:7000::/var/lib/lockstep:/nonexistent' >"$files/etc/passwd"
echo 'lockstep:x:7000:' >"$files/etc/group"
mkdir -p "$work/data/lockstep" "$files/var/lib"
chmod 700 "$work/data/lockstep"

buildah() { command buildah --root "$work/store" --runroot "$work/run" --storage-driver vfs "$@"; }
container=$(buildah from --format docker scratch)
buildah add --quiet "$container" "$files" /
# A fresh volume gets this folder's owner.
buildah add --quiet --chown 7000:7000 "$container" "$work/data" /var/lib
buildah config --user 7000:7000 --entrypoint '["/usr/bin/lockstepd"]' --cmd '' --workingdir / \
  --env PATH=/usr/bin --env LOCKSTEP_DATA=/var/lib/lockstep --env LOCKSTEP_LISTEN_PEER=0.0.0.0:7100 \
  --env LOCKSTEP_LISTEN_API=0.0.0.0:7000 --env LOCKSTEP_LISTEN_MONITOR=0.0.0.0:7200 \
  --port 7000 --port 7100 --port 7200 --volume /var/lib/lockstep \
  --healthcheck 'CMD /usr/bin/lockstepctl ready --servers http://127.0.0.1:7200' --healthcheck-interval 5s \
  --label org.opencontainers.image.title=lockstep-node --label org.opencontainers.image.licenses=MIT \
  --label org.opencontainers.image.version="$(dpkg-deb --field "$package" Version)" "$container"
# Only Docker's format has a place for the health check.
for format in oci docker; do
  buildah commit --quiet --format "$format" --timestamp "$SOURCE_DATE_EPOCH" "$container" \
    "$format-archive:$folder/lockstep-node.$format.tar:localhost/lockstep-node:latest"
done
