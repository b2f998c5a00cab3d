package restorecheck

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/replica"
)

// This file has all that exists only for peers of earlier releases. A cluster of current nodes needs none of it.

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported
//msgp:replace ais.MapVersion with:uint64

// noRoute reports whether a call has failed because the peer's release does not have it.
func noRoute(err error) bool { return ais.IsKind(err, ais.NotFound) }

// Release 0.3.0 has tailsCall in place of lastCall, and needs two requests for a question.
var tailsCall = rpc.Method[tailsRequest, lastReply]{Path: "/restore/tails"}

// tailsRequest without digests asks about the replica sets that the caller was in. With a digest for each position, it
// asks about the others.
type tailsRequest struct {
	Map       ais.MapVersion `msg:"map"`
	Positions []position     `msg:"positions"`
	Digests   [][2]uint64    `msg:"digests"`
}

// tails answers release 0.3.0, which ignores the records of sets that it has not asked about.
func (r *responder) tails(ctx context.Context, from ais.NodeID, old tailsRequest) (lastReply, error) {
	backfilled := len(old.Digests) > 0
	if backfilled && len(old.Digests) != len(old.Positions) {
		return lastReply{}, ais.Errorf(ais.Invalid, "request has %d digests for %d slots", len(old.Digests), len(old.Positions))
	}
	request := lastRequest{Map: old.Map}
	for i, at := range old.Positions {
		q := question{At: at, Backfilled: backfilled}
		if backfilled {
			q.Digest = old.Digests[i]
		}
		request.Questions = append(request.Questions, q)
	}
	return r.last(ctx, from, request)
}

// askReleased puts the questions to a peer of release 0.3.0.
func (c *lastCheck) askReleased(ctx context.Context, questions []question) error {
	if err := c.askThrough(ctx, c.peer.sharedTails, questions); err != nil {
		return err
	}
	return c.askThrough(ctx, c.peer.backfilledTails, onlyBackfilled(questions))
}

func (p peer) sharedTails(ctx context.Context, request lastRequest) (lastReply, error) {
	old := tailsRequest{Map: request.Map}
	for _, q := range request.Questions {
		at := q.At
		at.Watermark = q.writtenUpTo()
		old.Positions = append(old.Positions, at)
	}
	return call(ctx, p, tailsCall, old, compareTimeout)
}

func (p peer) backfilledTails(ctx context.Context, request lastRequest) (lastReply, error) {
	old := tailsRequest{Map: request.Map}
	for _, q := range request.Questions {
		old.Positions = append(old.Positions, q.At)
		old.Digests = append(old.Digests, q.Digest)
	}
	return call(ctx, p, tailsCall, old, compareTimeout)
}

// Release 0.2.0 has only recallCall. Its reply names up to recalledMax confirmed records, enough to cover all disks.
const recalledMax = 64

// recallConfirmed returns the records for a peer of release 0.2.0. The rest of the reply counts without them.
func (c *Checker) recallConfirmed(ctx context.Context, id ais.NodeID) []replica.SlotStamp {
	ctx, cancel := context.WithTimeout(ctx, recallMax/2)
	defer cancel()
	r := c.responder.Load()
	if r == nil {
		return nil
	}
	if err := r.ledger.lock(ctx); err != nil {
		return nil
	}
	defer r.ledger.unlock()
	return r.ledger.newest(id)
}

// Confirmed returns the newest committed records that the target's stores show a peer to have stored.
func (d *Disks) Confirmed(id ais.NodeID) []replica.SlotStamp {
	return newLedger(d, ledgerFile{}).newest(id)
}

// newest updates the ledger, and returns a peer's latest confirmations that name a record.
func (l *ledger) newest(id ais.NodeID) (all []replica.SlotStamp) {
	l.update()
	for _, c := range l.peers[id] {
		if c.Exact {
			all = append(all, replica.SlotStamp{Slot: c.Key.Slot, Copies: c.Key.Copies, Stamp: c.Stamp})
		}
	}
	slices.SortFunc(all, func(a, b replica.SlotStamp) int { return b.Stamp.Compare(a.Stamp) })
	return firstOf(all, recalledMax)
}

// LostConfirmed reports whether the target is behind one of the records that peers of release 0.2.0 saw it store.
func (d *Disks) LostConfirmed(records []replica.SlotStamp) bool {
	return slices.ContainsFunc(records, d.behind)
}

func (d *Disks) behind(r replica.SlotStamp) bool {
	k := slotKey{r.Slot, r.Copies}
	if k.validate() != nil {
		return false
	}
	stamped := mapOf(r.Stamp)
	if stamped < d.Map().Settled() || d.Rewritten(int(r.Copies), stamped) {
		return false // the target may have been right to drop it
	}
	mine := d.local(k)
	if !mine.covers(r.Stamp, stamped) && !mine.trimmed {
		return false
	}
	for _, copies := range slices.Concat(d.Counts(), []int{int(r.Copies)}) { // a conversion may have moved it
		at, err := d.position(slotKey{r.Slot, uint8(copies)})
		if err != nil || !at.Frontier.Less(r.Stamp) {
			return false
		}
	}
	return true
}
