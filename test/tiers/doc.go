// Package tiers decides which checks a change gets before it is merged.
//
//	git ─► Base ─► Changes ─┬─► areas of .ci/suites ─► integration suites, within a budget of time
//	                        └─► import graph ────────► mutants and fuzz targets, up to a count
//
// Nearly every package is part of the binary, so the import graph cannot select among tests of real processes. The
// table in .ci/suites does that. Whatever a change does not select takes turns: the commit determines which part runs,
// so one commit always gets the same checks.
//
// The package runs no tests. The scripts in .ci ask it through the command in plan.
package tiers
