// Package room computes how many bytes of objects fit on some disks under a policy, and what limits that.
//
//	[]Disk, ais.Policy ── Fit ──▶ Estimate
//
// Every figure of usable space comes from Fit: the status, the metrics, the checks before a change, and the choice of a
// code. It follows the placement of copies and of shards (docs/internals/placement.md and coding.md), and assumes that
// copies which wait for coding are coded before a disk is full.
//
// Nothing here does I/O. The result of Fit depends neither on the machine nor on the order of the disks, so the control state
// may use it.
package room
