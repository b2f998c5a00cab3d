#!/usr/bin/env bash
# Installs, uses, upgrades and purges the package: install-deb.sh DEB EMPTY_DIRECTORY
# It must be the first process of new mount, network and PID namespaces. All changes go to an overlay in memory.
set -euxo pipefail
[ $$ = 1 ]

if [ "$1" != inside ]; then
	mount -t tmpfs tmpfs "$2"
	root=$2/root
	mkdir "$2/upper" "$2/work" "$root"
	mount -t overlay overlay -o "lowerdir=/,upperdir=$2/upper,workdir=$2/work" "$root"
	mount -t proc proc "$root/proc"
	mount -t tmpfs tmpfs "$root/run"
	mount --rbind /dev "$root/dev"
	cp "$0" "$root/run/test.sh"
	cp "$1" "$root/run/ais.deb"
	ip link set lo up
	exec chroot "$root" bash /run/test.sh inside
fi

[ ! -e /var/lib/ais ] || { echo "this test needs a machine on which ais has not been installed"; exit 1; }
unit=/usr/lib/systemd/system/ais.service
enabled=/etc/systemd/system/multi-user.target.wants/ais.service

setting() { sed -n "s/^$1=//p" $unit; }

start() { # runs the unit's command line with its user and privileges
	umask "$(setting UMask)"
	# shellcheck disable=SC2046
	env -i setpriv --reuid "$(setting User)" --regid "$(setting Group)" --init-groups --no-new-privs --bounding-set -all \
		$(setting ExecStart) >/run/log &
	node=$!
	umask 022
	until curl -fs http://127.0.0.1:8083/readyz >/dev/null; do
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
