// Package jobneeds gives a node's target, coded sets and gate the interfaces that the kinds of jobs declare.
package jobneeds
