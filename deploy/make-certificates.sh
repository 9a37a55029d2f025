#!/bin/sh
# Makes an authority and a certificate for each node, for TLS between members and HTTPS for clients.
#
#   make-certificates.sh FOLDER ID[=HOST,...]...
#
# HOSTs are the DNS names and IP addresses by which clients ask that node: HTTPS needs them.
# Run it on a machine that is no member; authority.key stays there. A node needs node-ID.pem,
# node-ID.key and authority.pem. Run again with further ids, it keeps the authority and never
# overwrites a key. Keys are for their owner only; certificates are public, and the node's user
# must be able to read them.
set -eu

if [ $# -lt 2 ]; then
  echo "usage: $0 FOLDER ID[=HOST,...]...   (for example: $0 tls 1=10.0.0.1,kv-1.example 2 3)" >&2
  exit 64
fi
folder=$1
shift

wrong() {
  echo "$0: $1" >&2
  exit 64
}

# Sets id, and names as subjectAltName has them, from ID[=HOST,...].
read_node() {
  id=${1%%=*}
  case $id in
    '' | *[!0-9]* | 0*) wrong "'$id' is not an id; ids are numbers from 1 to 1000" ;;
  esac
  names=DNS:node-$id
  [ "$1" != "$id" ] || return 0
  rest=${1#*=},
  while [ -n "$rest" ]; do
    host=${rest%%,*}
    rest=${rest#*,}
    host=${host#\[}
    host=${host%\]}
    case $host in
      *:*:*) kind=IP form='[0-9A-Fa-f:.]+' ;;
      *[!0-9.]*) kind=DNS form='(\*\.)?[A-Za-z0-9_-]+(\.[A-Za-z0-9_-]+)*' ;;
      *) kind=IP form='((25[0-5]|2[0-4][0-9]|1?[0-9]?[0-9])(\.|$)){4}' ;;
    esac
    printf %s "$host" | grep -Eqxz "$form" ||
      wrong "'$host' in '$1' is no DNS name and no IP address; give hosts without scheme and port"
    names=$names,$kind:$host
  done
}

# Nothing is made where any of them is wrong.
for node in "$@"; do read_node "$node"; done

umask 077
mkdir -p "$folder"
cd "$folder"

if [ ! -e authority.key ]; then
  openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 3650 \
    -subj "/CN=lockstep authority" -addext "keyUsage=critical,keyCertSign,cRLSign" \
    -keyout authority.key -out authority.pem 2>/dev/null
fi
chmod 644 authority.pem

for node in "$@"; do
  read_node "$node"
  name=node-$id
  if [ -e "$name.key" ]; then
    echo "$name.key is there already; kept, with the hosts it has. For others, move it and $name.pem away"
    continue
  fi
  openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -subj "/CN=$name" \
    -keyout "$name.key" -out "$name.csr" 2>/dev/null
  # Each node dials and is dialled.
  printf '%s\n' "subjectAltName=$names" "extendedKeyUsage=serverAuth,clientAuth" \
    "keyUsage=critical,digitalSignature" "basicConstraints=critical,CA:FALSE" > "$name.ext"
  if ! said=$(openssl x509 -req -in "$name.csr" -CA authority.pem -CAkey authority.key \
    -CAcreateserial -days 825 -extfile "$name.ext" -out "$name.pem" 2>&1); then
    rm -f "$name.key" "$name.csr" "$name.ext" "$name.pem" # or the next run would keep the key
    wrong "no certificate for '$node'; look at its hosts and at $folder/authority.pem. $said"
  fi
  rm "$name.csr" "$name.ext"
  chmod 644 "$name.pem"
  openssl verify -CAfile authority.pem "$name.pem"
done
