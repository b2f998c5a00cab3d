// Package slots keeps the state of the replication protocol at one target.
package slots
