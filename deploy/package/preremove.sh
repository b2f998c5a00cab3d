#!/bin/sh
# Stops and disables the service on removal (dpkg passes "remove", rpm passes 0), but not on an upgrade.
set -e

case "$1" in
remove | 0)
	[ ! -d /run/systemd/system ] || systemctl stop ais.service
	! command -v systemctl >/dev/null || systemctl --no-reload --quiet disable ais.service || true
	;;
esac
