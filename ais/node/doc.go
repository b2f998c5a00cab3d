// Package node is one process of the store: it reads the configuration, builds the parts, connects them and runs them.
// It is the only package that knows all of them. The rules are theirs:
//
//	flags, environment, file ─► Config ─► Run
//	                                       │ nodedir                    lock DIR; who this node is; its mountpaths
//	                                       │ membership                 found or join a cluster; gossip
//	                                       │ consensus, primary         the control state, the lease
//	                                       │ target, standing           replay; then objects can be served
//	                                       │ diskservice, shardservice  mountpaths and coded sets while it runs
//	                                       │ statecopy, survey, report  copies of the state, redundancy, readiness
//	                                       ▼
//	public port: front ─► proxy ─► frontend ─► s3, api ─► local ─► target
//	cluster port: transport ─► consensus, proxy, calls
//	gossip port: hints
//	admin port: metrics, health
//
// Goroutines: Run starts one per part that has a Run, and returns when all have ended; the first that
// fails stops the others. They stop phase by phase (group): the public port drains, then the node gives
// its lease back, then the target closes its volumes and the last copy of the control state is written, then
// Raft, gossip and the network end, the admin port last. A node whose control state is to be replaced
// stops likewise and starts again within Run. So does one that has waited for the upgrade of its cluster (interim.go).
//
// The package writes no files. What survives a crash is up to the parts.
package node
