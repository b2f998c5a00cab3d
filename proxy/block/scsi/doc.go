// Package scsi presents a Device as a thinly provisioned SCSI disk, following SPC-4 and SBC-3.
//
// It knows no transport. A transport attaches one Nexus for each session and passes commands through it:
//
//	Nexus.Plan(cdb)      how much data the command takes, how much memory it needs
//	Nexus.Execute(...)   checks the command, calls the Device, returns status, sense and data
//
// The package starts no goroutines and stores nothing. It has no cache, so FUA and SYNCHRONIZE CACHE need no work.
// Reservations are not supported, because they would not survive a change of owner.
package scsi
