#!/bin/sh
# Keeps the data, and the user that owns it, even on purge.
set -e

case "$1" in
remove | purge | 0)
	[ ! -d /run/systemd/system ] || systemctl daemon-reload || true
	echo "ais: kept /var/lib/ais, the data on all mountpaths, and the user ais. Delete them if you no longer need them."
	;;
esac
