#!/bin/sh
# Never starts or restarts the service. A node that starts unconfigured forms a cluster of its own, and an upgrade of
# all machines at once must not stop the cluster.
set -e

# The package does not own this directory, so no package operation can delete it.
[ -d /var/lib/ais ] || install -d -m 700 -o ais -g ais /var/lib/ais

[ ! -d /run/systemd/system ] || systemctl daemon-reload || true

# dpkg passes "configure" and the previous version; rpm passes the number of installed versions.
case "$1:${2:-}" in
configure: | 1:)
	echo "ais: name the drives in /etc/ais/server.env, then run: systemctl enable --now ais-server"
	echo "ais: for a node with special roles, edit /etc/ais/ais.toml instead, then run: systemctl enable --now ais"
	;;
configure:* | [2-9]:) echo "ais: the service was not restarted. On one node at a time, run: systemctl try-restart ais ais-server" ;;
esac
