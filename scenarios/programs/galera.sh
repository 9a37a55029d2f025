#!/bin/sh
# Starts a member of MariaDB Galera Cluster as its systemd unit does: galera.sh NAME
name=$1
set -- "--innodb-flush-log-at-trx-commit=$FLUSH_AT_COMMIT"
if [ ! -e started ]; then
  : > started
  mkdir -p data
  [ "$name" = n1 ] && set -- "$@" --wsrep-new-cluster
elif [ -d data/mysql ]; then
  # After a crash, only InnoDB knows the last transaction that the member has.
  position=$(mariadbd --defaults-file=/node/my.cnf "$@" --wsrep-recover 2>&1 | sed -n 's/.*Recovered position: *//p')
  [ -n "$position" ] && set -- "$@" "--wsrep-start-position=$position"
fi
exec mariadbd --defaults-file=/node/my.cnf "$@"
