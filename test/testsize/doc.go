// Package testsize says how much data, and how many seeds or rounds, a test uses.
//
// Tests are small by default. AIS_FULL=1 selects the full size, at which `make release-check` runs them.
// AIS_LONG=1 implies the full size, and some tests then go further still.
package testsize
