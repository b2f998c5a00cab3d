// Package firststart lets 'ais server' start on a drive of MinIO. Before the server's node starts, it copies the drive into
// the same node, run on loopback ports, while a placeholder answers on the public ports.
//
// The file takeover.json in the node's directory is written before the node first starts, and again at the end:
//
//	{"finished": true, "drive": {"digest": "…", "written": "…", "activity": "…"}, "buckets": ["photos"], "notes": […]}
//
// Until then, "finished" is "copying". In a move, which deletes what it has copied, it is "moving" and then "moved".
// The file minio-settings.json has the settings that MinIO had stored, by the names of their variables; every start applies
// them as defaults. Each file has a spare, which replaces it after damage. The spare is written first, so it never reopens a takeover.
//
// The process holds the lock of the directory throughout. An unfinished copy resumes if the drive is unchanged, and a move always.
// No client has reached its node. A finished one never repeats:
// each later start only looks for MinIO's activity, and reads the drive again only if there was some.
//
// Goroutines: Run owns the placeholder's and the node's, and waits for them. The caller runs Watch beside the server.
package firststart
