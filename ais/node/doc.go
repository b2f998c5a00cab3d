// Package node is one process of the store: it reads the configuration, builds the parts, connects them and runs them.
// It is the only package that knows all of them. The rules are theirs:
//
//	flags, environment, file ─► Config ─► Run
//	        ┌──────────────────────────────┘
//	        │ ais/nodedir                            lock DIR; who this node is; its mountpaths
//	        │ ais/membership                         found or join a cluster; gossip
//	        │ cmap/consensus, cmap/primary           the control state, the lease
//	        │ target, ais/mapsync                    replay; then objects can be served
//	        │ ais/diskservice, ais/shardservice      mountpaths and coded sets while it runs
//	        │ ais/statecopy, ais/survey, ais/report  copies of the state, redundancy, readiness
//	        ▼
//	public port: internal/httpserver ─► proxy ─► proxy/admission ─► proxy/s3, proxy/restapi ─► proxy/gate ─► target/localstore ─► target
//	cluster port: internal/transport ─► cmap/consensus, proxy/routing, target/peers, internal/rpc
//	gossip port: cmap/gossip  hints
//	admin port: ais/admin     metrics, health
//
// Goroutines: Run starts one per part that has a Run, and returns when all have ended; the first that
// fails stops the others. They stop phase by phase (group): the public port drains, then the node gives
// its lease back, then the target closes its volumes and the last copy of the control state is written, then
// Raft, gossip and the network end, the admin port last. A node whose control state is to be replaced
// stops likewise and starts again within Run. So does one that has waited for the upgrade of its cluster (interim.go).
//
// The package writes no files. What survives a crash is up to the parts.
package node
