// Package prereq decides what happens to a test when the machine lacks something that the test needs.
//
// For an ordinary user the test is skipped with the reason, and `make test` lists it at the end. For root, and
// wherever the variable CI is set, the test fails: those runs leave nothing out. Tests may not skip in any other way.
package prereq
