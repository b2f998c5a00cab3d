// Package statecopy keeps a copy of the control state on each mountpath, from which force-new can start if all control
// logs are lost. A copy is a snapshot file of package raftlog, and is replaced whole. Its secrets are in a sealed section.
// The rest stays readable, so that losing the cluster secret does not lose the unencrypted objects.
package statecopy
