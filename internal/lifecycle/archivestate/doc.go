// Package archivestate holds the steps that change the archive state of an object version.
//
//	resident ─Request→ pending ─Copied→ copied ─Release→ released ─Restore→ restoring ─Staged→ restored
//	                      ↑                                  ↑                  │ Fail             │
//	                      └─────────── Expire ───────────────┴──────────────────┼──────────────────┘
//	                                                                          failed
//
// Cancel leads from restoring back to released. An inspection uses Fail and Intact between released and failed, and Renew
// to replace the copy of a restored version.
//
// A step is a pure function that the store runs under the key's lock, through ais.AmendRequest. Jobs, the S3 API and
// external agents all use these steps. IsCopy recognises the copies on a remote. The package moves no data, and has no goroutines or locks.
package archivestate
