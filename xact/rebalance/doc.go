// Package rebalance is the job that restores replicas after the cluster map has changed.
package rebalance
