#!/bin/sh
# The entry point of the image "minio". Compose files give the command with or without the program's name.
case ${1:-} in
minio | */minio) shift ;;
esac
# As in MinIO's image, the names ask for another user, and the numbers choose it.
if [ -n "${MINIO_USERNAME:-}" ] && [ -n "${MINIO_GROUPNAME:-}" ] && [ "$(id -u)" = 0 ]; then
	export AIS_RUN_AS="${MINIO_UID:-1000}:${MINIO_GID:-1000}"
fi
exec /usr/bin/minio "$@"
