// Package driveimport moves a stopped drive of MinIO into a cluster.
//
//	drive ── miniodrive.Survey ── Inventory ───────────── serverimport.Run
//	      └─ drivesource ◄── a remote for the duration ◄── import jobs
//
// It keeps no state, so a run that was killed is repeated. Run owns two goroutines: one serves the drive, and one watches it for changes.
package driveimport
