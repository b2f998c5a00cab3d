// Package rebalance is the job that restores replicas after the cluster map has changed.
//
// The targets backfill by themselves while Allowed says so, and count their work by map version. The primary creates a
// job for each version that moves data, and stores the targets' figures in its record when it ends.
package rebalance
