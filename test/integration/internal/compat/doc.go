// Package compat finds what a release provides that a later build lacks.
//
// It reduces an interface or a response to an Inventory, a set of one-line facts. A later build is
// compatible if its inventory contains that of the release, so additions always pass.
// The TestCompat tests in package integration supply the input, and keep that of the releases in archives.
// See docs/compatibility.md.
package compat
