// Package tiers decides which checks a change gets before it is merged.
//
//	git ─► Base ─► Changes ─┬─► areas of .ci/suites ─► integration suites
//	                        └─► import graph ────────► mutants and fuzz targets, up to a count
//
// Nearly every package is part of the binary, so the import graph cannot select among tests of real processes. The
// table in .ci/suites does that. Only the changed files select checks, so the same change always gets the same ones.
//
// The package runs no tests. The scripts in .ci ask it through the command in plan.
package tiers
