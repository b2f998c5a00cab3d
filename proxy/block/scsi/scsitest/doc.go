// Package scsitest provides a block device in memory for tests.
package scsitest
