#!/bin/sh
# Stops and disables the services on removal (dpkg passes "remove", rpm passes 0), but not on an upgrade.
set -e

case "$1" in
remove | 0)
	[ ! -d /run/systemd/system ] || systemctl stop ais.service ais-server.service
	! command -v systemctl >/dev/null || systemctl --no-reload --quiet disable ais.service ais-server.service || true
	;;
esac
