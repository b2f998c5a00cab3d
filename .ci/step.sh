# shellcheck shell=bash
# The setting and the function that .ci/run and .ci/release-check share.

unset AWS_CA_BUNDLE # a bundle that the machine sets for itself confuses clients that speak plain HTTP
. .ci/flags.sh
export CI=true

dry_run=
if [ "${1:-}" = --dry-run ]; then
	dry_run=true
	shift
fi

# step LIMIT COMMAND... runs a command. At the limit its processes get SIGQUIT, on which Go programs print their stacks.
step() (
	limit=$1
	shift
	TIMEFORMAT="== $* took %0R s; CPU: %0U s user, %0S s system"
	echo "== $*"
	[ -z "$dry_run" ] || exit 0
	timeout --verbose --signal QUIT --kill-after 30s "$limit" "$@" &
	trap 'kill "$!"' INT TERM # timeout has a process group of its own
	time wait "$!"
)
