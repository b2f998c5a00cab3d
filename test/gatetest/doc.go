// Package gatetest builds a whole gate over the store of one node, for the tests of front ends.
package gatetest
