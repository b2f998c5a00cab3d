// Package diskservice operates the mountpaths of a running target: it carries out an operator's commands, reports their
// state, has their health checked, relieves a slow one, and keeps the target's size in the cluster map up to date. It stores
// nothing.
//
// A probe's write to a disk that hangs is the only goroutine that outlives its call.
package diskservice
