#!/bin/sh
# The entry point of the image "minio". Compose files give the command with or without the program's name.
case ${1:-} in
minio | */minio) shift ;;
esac
exec /usr/bin/minio "$@"
