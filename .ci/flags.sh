# shellcheck shell=bash
# The environment of the go command, for the Makefile and the scripts. Go compiles every package again for other
# flags, so with one set the binary, the tests and the tools share their packages. No program keeps debug information.

GOFLAGS="$(go env GOFLAGS) -trimpath -gcflags=all=-dwarf=false"
export GOFLAGS CGO_ENABLED=0
# RAPID_SEED fixes the inputs of the property tests; 0 draws new ones.
export RAPID_SEED=${RAPID_SEED:-1}
