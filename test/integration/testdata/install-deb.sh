#!/usr/bin/env bash
# Installs, uses, upgrades, downgrades and purges the package: install-deb.sh DEB RELEASED_DEB EMPTY_DIRECTORY
# It must be the first process of new mount, network and PID namespaces. All changes go to an overlay in memory.
set -euxo pipefail
[ $$ = 1 ]

if [ "$1" != inside ]; then
	mount -t tmpfs tmpfs "$3"
	root=$3/root
	mkdir "$3/upper" "$3/work" "$root"
	mount -t overlay overlay -o "lowerdir=/,upperdir=$3/upper,workdir=$3/work" "$root"
	mount -t proc proc "$root/proc"
	mount -t tmpfs tmpfs "$root/run"
	mount --rbind /dev "$root/dev"
	cp "$0" "$root/run/test.sh"
	cp "$1" "$root/run/ais.deb"
	cp "$2" "$root/run/released.deb"
	ip link set lo up
	exec chroot "$root" bash /run/test.sh inside
fi

[ ! -e /var/lib/ais ] || { echo "this test needs a machine on which ais has not been installed"; exit 1; }
unit=/usr/lib/systemd/system/ais.service
enabled=/etc/systemd/system/multi-user.target.wants/ais.service
ready=http://127.0.0.1:8083/readyz

setting() { sed -n "s/^$1=//p" $unit; }

start() { # start [VARIABLE=VALUE...] runs the unit's command line with its user and privileges
	umask "$(setting UMask)"
	# shellcheck disable=SC2046
	env -i "$@" setpriv --reuid "$(setting User)" --regid "$(setting Group)" --init-groups --no-new-privs --bounding-set -all \
		$(setting ExecStart) >/run/log &
	node=$!
	umask 022
	until curl -fs "$ready" >/dev/null; do
		kill -0 $node
		sleep 0.1
	done
}

stop() {
	kill -TERM $node
	wait $node
}

dpkg --no-triggers --install /run/ais.deb | grep 'systemctl enable --now ais'
[ "$(stat -c '%U %G %a' /var/lib/ais /etc/ais/ais.toml)" = $'ais ais 700\nroot ais 640' ]
[ ! -L $enabled ]
warnings=$(systemd-analyze verify --man=no $unit 2>&1)
[[ $warnings != *ais.service* ]]
systemd-analyze security --offline=true --threshold=20 $unit >/dev/null
systemctl enable ais

# The configuration works as shipped, and the first start writes the root key to a file.
start
. /var/lib/ais/root-key
export AIS_ACCESS_KEY AIS_SECRET_KEY
ais bucket create packaged
echo content | ais put - packaged/object
[ "$(ais get packaged/object -)" = content ]
[ -z "$(find /var/lib/ais ! -user ais)" ]

# An upgrade keeps the configuration, the running process and the enabled state.
echo 'log-level = "warn"' >>/etc/ais/ais.toml
dpkg --no-triggers --install /run/ais.deb | grep 'not restarted'
grep -q '^log-level' /etc/ais/ais.toml
[ -L $enabled ]
stop

dpkg --no-triggers --remove ais
[ ! -e /usr/bin/ais ]
[ ! -L $enabled ]
[ -e /etc/ais/ais.toml ]
dpkg --no-triggers --purge ais | grep 'kept /var/lib/ais'
[ ! -e /etc/ais ]

# The data survives the purge.
dpkg --no-triggers --install /run/ais.deb
start
[ "$(ais get packaged/object -)" = content ]
stop

# Every commented-out key of the shipped file is valid: with all of them, the node stops only at the missing files.
sed -i 's/^#\([a-z]\)/\1/' /etc/ais/ais.toml
status=0
$(setting ExecStart) 2>/run/log || status=$?
grep 'cluster-secret-file.*no such file' /run/log
[ $status = "$(setting RestartPreventExitStatus)" ]
dpkg --no-triggers --purge ais
rm -r /var/lib/ais

# An upgrade from the previous release and back keeps the service, and each program gets its own unit. One that does not
# notify systemd would never count as started under Type=notify.
dpkg --no-triggers --install /run/released.deb
released_type=$(setting Type)
systemctl enable ais
start
. /var/lib/ais/root-key
ais bucket create released
echo content | ais put - released/object
for package in ais:notify "released:$released_type"; do
	dpkg --no-triggers --install "/run/${package%:*}.deb" | grep 'not restarted'
	[ "$(setting Type)" = "${package#*:}" ]
	[ -L $enabled ]
	stop
	start
	[ "$(ais get released/object -)" = content ]
done
stop

# The second unit starts nothing until its file names a drive.
dpkg --no-triggers --install /run/ais.deb
unit=/usr/lib/systemd/system/ais-server.service
ready=http://127.0.0.1:9000/minio/health/cluster
variables=$(setting EnvironmentFile)
[ "$(stat -c '%U %G %a' "$variables")" = 'root ais 640' ]
warnings=$(systemd-analyze verify --man=no $unit 2>&1)
[[ $warnings != *ais-server.service* ]]
status=0
$(setting ExecStart) 2>/run/log || status=$?
[ $status = "$(setting RestartPreventExitStatus)" ]
for disk in /srv/ais/disk{1..4}; do
	mkdir -p "$disk"
	mount -t tmpfs -o size=256m,uid="$(id -u ais)" tmpfs "$disk"
done
start "$(sed -n 's/^#\(MINIO_VOLUMES=\/.*{.*\)/\1/p' "$variables")"
. /srv/ais/disk1/.ais.sys/root-key
[ "$(AIS_ENDPOINT=http://127.0.0.1:9000 ais show storage | grep -c /srv/ais/disk)" -ge 4 ]
stop
systemctl enable ais-server
dpkg --no-triggers --purge ais
[ ! -L "${enabled%.service}-server.service" ]
