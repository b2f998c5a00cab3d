// Package links knows which nodes can exchange data, and chooses those that serve when some cannot.
//
//	probes ──▶ Row (on each node) ──▶ Table (on the primary) ──▶ SetAside ──▶ the failure detector
//	                                     └──▶ the status, ok-to-stop
//
// Only broken and slow links are recorded, so a healthy cluster sends no report and has an empty table.
//
// The package has no goroutine, lock, I/O or clock, and nothing survives a crash. Package linkprobe sends the probes.
// No lease depends on the table being right: a wrong entry costs a failover at most.
package links
