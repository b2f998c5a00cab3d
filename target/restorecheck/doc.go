// Package restorecheck detects that a node or one of its disks has gone back in time.
//
// A disk that was restored from a snapshot, or that lost its last synced records, still claims to be in sync, and
// nothing on it shows the loss. All checks follow from one idea:
//
//	Durable state has a position that only rises. Once a position is durable, it is remembered somewhere else.
//	State that starts below a remembered position has gone back.
//
// A crash loses nothing durable, so it normally passes the checks. Positions are remembered in the background, so no
// write waits for that. Three things can go back separately:
//
//	state    position                remembered by                            rules              driver
//	node     incarnation, log index  the peers' control state                 controlrules.go    recall.go
//	disk     tick                    the node, its other disks, a few peers   tickrules.go       ticker.go, checker.go
//	slot     newest version stamp    the peers' ledgers, once it is committed confirmedrules.go  confirmed.go
//	                                 the peers' own records, until then       lastrules.go       last.go, awaited.go
//
// A tick cannot replace the slots' positions: it trails the writes by up to tickEvery. Those cannot replace the tick
// either, because they need a peer that had the writes. A tick is stored with the ends of the disk's volumes, and counts
// only while the volumes reach those.
// Two checks have their rules in other packages: Claims.Rewound and statecopy.CheckNewer.
//
// The package repairs nothing. A proven loss is a finding, and the node withdraws all claims of the disk with
// Claims.Outdate. A missing record that may never have been acknowledged is a Doubt, which costs one slot its claim to
// one map. The backfill does the rest.
//
// # A start
//
//	Check: note the positions ─► backlog ─► visit each peer ─► record a finding
//	Run:                         backlog ─► visit the rest ──► record doubts, serve, or stop with an Error
//
//	one visit                           the peer
//	ticks at the start       ◄─ status ── tickBook
//	positions at the start   ◄─ summary ─ ledger ◄─ commit watermarks of its stores
//	  behind: its records    ◄─ records ─ its stores
//	its records              ◄─ last ──── its stores
//
// The files named *rules.go, claim.go and history.go are pure. peer.go has the calls, and responder.go answers them.
//
// # Files
//
// The node's directory has four files. The first three are a CRC-32C (4 bytes, little-endian) and a MessagePack value,
// and so is the file "tick" of each mountpath. If one of those is damaged, a restore may go unnoticed, but none is
// reported wrongly.
//
//	confirmed   for each peer, slot and copy count: the newest committed record that the peer has stored
//	unchecked   the peers that were unreachable at a start, with this target's positions at that start
//	ticks       the newest ticks of this target's disks, and of the peers that have sent theirs
//	restored    a finding that the mountpaths have not recorded yet: the highest incarnation used, in decimal
//
// A Checker starts no goroutine that outlives the call of Check or Run, except a write to a disk that hangs.
//
// # The checks
//
// Each item is a check, its position with the place where that is remembered, and the loss that only it sees.
//
//   - Node, incarnation: the number of the start, in the cluster map. The entire node went back past a start, so the
//     peers' ticks look like those of the new start.
//   - Node, control log: the last index, on the peers and in the disks' copies of the control state. The directory went
//     back on all voters, or on a node that is or was the only one. No Raft leader knows better.
//   - Disk, tick: a counter that rises every 2 s while the disk is written, in the node's directory, on its other disks
//     and on up to four targets. No peer had the writes, as with copies=1. Or the disk returns to a running node.
//   - Disk, claim: the last map that the disk claims, as the start of the placement history. No peer had the writes,
//     and there is no usable tick: release 0.2.0 wrote none, or the file is damaged.
//   - Slot, confirmed records: the newest committed record, in a file on each other replica. The disk kept its tick,
//     but lost committed writes or deletes.
//   - Slot, last records: the records themselves, on the members of each replica set that the target claims. The disk
//     kept its tick, and no peer has a confirmation: the peer is not in sync, or a backfill brought the records.
package restorecheck
