// Package restore detects that a node or one of its disks has gone back in time.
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
// docs/internals/redundancy.md lists each check with the loss that only it sees. That includes two whose rules are
// in other packages, Claims.Rewound and statecopy.CheckNewer.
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
// released.go has what only peers of earlier releases need.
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
package restore
