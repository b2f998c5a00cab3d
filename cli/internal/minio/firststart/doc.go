// Package firststart lets 'ais server' start on a drive of MinIO. Before the server's node starts, it copies the drive into
// the same node, run on loopback ports, while a placeholder answers on the public ports.
//
// The file takeover.json in the node's directory is written before the node first starts, and again at the end:
//
//	{"finished": true, "drive": {"digest": "…", "written": "…", "activity": "…"}, "buckets": ["photos"], "notes": […]}
//
// An unfinished takeover resumes if the drive is unchanged. No client has reached its node. A finished one never repeats:
// each later start only looks for MinIO's activity, and reads the drive again only if there was some.
//
// Goroutines: Run owns the placeholder's and the node's, and waits for them. The caller runs Watch beside the server.
package firststart
