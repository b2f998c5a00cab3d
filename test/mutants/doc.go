// Package mutants checks that every safety rule of replication in its table has a test that fails when the
// rule is removed. It consists of tests only.
//
// A plain run checks that the table still matches the source. `make mutants` also runs the mutants:
//
//	table ─► overlay with all mutants ─► one test binary per package ─► no mutant active: each test must pass
//	                                                                 └► one mutant active: its test must fail
//
// Each mutated function gets a copy of its body with the edit applied, which an environment variable
// selects at run time. A mutant therefore costs one test run and no build. The changed files reach the
// compiler through `go test -overlay`; the source tree is never modified. The tests run on the miniature
// build, at their default size. The mutants of scenarios_test.go are killed by stored schedules instead.
package mutants
