// Package mapsync keeps a node's target in step with the control state: it gives the target each map, tells the primary
// under which map the target is in sync, and acts on what package restorecheck finds.
//
// A node restored from a snapshot has forgotten votes, log entries and writes that it once acknowledged. It discards its
// control log, joins again, and compares all its data with the other replicas.
package mapsync
