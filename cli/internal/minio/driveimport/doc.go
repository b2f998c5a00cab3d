// Package driveimport moves a stopped drive of MinIO into a cluster.
//
//	drive ── miniodrive.Survey ── Inventory ───────────── serverimport.Run
//	      └─ drivesource ◄── a remote for the duration ◄── import jobs
//
// A copy keeps no state, so a run that was killed is repeated. A move, which deletes what it has copied, is explained in move.go.
// Run owns two goroutines: one serves the drive, and one watches it for changes.
package driveimport
