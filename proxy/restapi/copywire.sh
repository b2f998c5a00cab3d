#!/bin/sh
# Copies wire*.go into package client. Run it by `go generate ./proxy/restapi` after a change to these files.
#
# The client cannot import this package, which needs Linux. Aliases of the client's types would avoid the copy, but
# apidiff reports a type that moves to another package as an incompatible change.
set -eu
rm -f client/wire*_gen.go
for file in wire*.go; do
	case $file in *_test.go) continue ;; esac
	{
		printf '// Code generated from api/%s by "go generate ./proxy/restapi"; DO NOT EDIT.\n\n' "$file"
		sed 's/^package api$/package client/' "$file"
	} >"client/${file%.go}_gen.go"
done
