#!/bin/sh
# Creates the service user before the files that belong to its group are unpacked.
set -e

getent group ais >/dev/null || groupadd --system ais
getent passwd ais >/dev/null ||
	useradd --system --gid ais --home-dir /var/lib/ais --no-create-home --shell /usr/sbin/nologin --comment "ais object storage" ais
