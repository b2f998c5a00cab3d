package restorecheck

import (
	"context"
	"log/slog"
	"slices"

	"github.com/ais/ais"
)

// confirmedCheck looks for a write that a peer saw this target confirm, and that the target has lost. Positions and
// digests select the slots, so that an ordinary start reads few records.
type confirmedCheck struct {
	disks *Disks
	peer  peer
	start start
	log   *slog.Logger
}

func (c confirmedCheck) run(ctx context.Context) (lost bool, _ error) {
	for first := 0; first < ais.Slots; first += requestSlots {
		gaps, err := c.suspectGaps(ctx, ais.Slot(first))
		if err != nil {
			return false, err
		}
		lost, err := c.compare(ctx, gaps)
		if lost || err != nil {
			return lost, err
		}
	}
	return false, nil
}

// suspectGaps returns the gaps in requestSlots slots whose records must be compared.
func (c confirmedCheck) suspectGaps(ctx context.Context, first ais.Slot) ([]gap, error) {
	reply, err := c.peer.summary(ctx, first)
	if err != nil {
		return nil, err
	}
	open := c.openGaps(reply.Slots)
	if len(open) == 0 {
		return nil, nil
	}
	if err := c.peer.catchUp(ctx, reply.Index); err != nil {
		return nil, err
	}
	var suspects []gap
	for _, g := range open {
		m := c.disks.Map()
		if g.confirmed.Map > m.Version() && generationOf(g.confirmed.Stamp) >= m.Generation() {
			return nil, ais.Errorf(ais.StaleMap, "node %s knows map version %d", c.peer.id, g.confirmed.Map)
		}
		if c.disks.local(g.at.Key).suspect(g) {
			suspects = append(suspects, g)
		}
	}
	return suspects, nil
}

// openGaps returns the open gaps of the slots whose digests differ, sorted. That needs no current map.
func (c confirmedCheck) openGaps(all []evidence) (gaps []gap) {
	for _, e := range all {
		k := e.Confirmed.Key
		g := gap{c.start.position(k), e.Confirmed}
		if k.validate() != nil || !g.open() {
			continue
		}
		digest, served := c.disks.digest(k)
		if served && digest.Sum != e.Digest {
			gaps = append(gaps, g)
		}
	}
	slices.SortFunc(gaps, func(a, b gap) int { return a.at.Key.compare(b.at.Key) })
	return gaps
}

// compare fetches the peer's records for each gap, and stops at the first loss.
func (c confirmedCheck) compare(ctx context.Context, gaps []gap) (lost bool, _ error) {
	ranges := make([]logRange, len(gaps)) // invariant: ranges[i] is what has yet to be fetched for gaps[i]
	for i, g := range gaps {
		ranges[i] = g.toCompare()
	}
	var fetched []record // for gaps[0]
	for len(gaps) > 0 {
		pages, err := c.fetch(ctx, ranges)
		if err != nil {
			return false, err
		}
		for _, p := range pages {
			fetched = append(fetched, p.Records...)
			if p.More && len(p.Records) > 0 {
				ranges[0].After = fetched[len(fetched)-1].Stamp
				break
			}
			p.Records = fetched
			lost, err := c.proveLoss(gaps[0], p)
			if lost || err != nil {
				return lost, err
			}
			fetched = nil
			gaps = gaps[1:]
			ranges = ranges[1:]
		}
	}
	return false, nil
}

// fetch returns a page for each of the first ranges, and at least one.
func (c confirmedCheck) fetch(ctx context.Context, ranges []logRange) ([]page, error) {
	reply, err := c.peer.records(ctx, firstOf(ranges, rangesMax))
	if err != nil {
		return nil, err
	}
	if len(reply.Pages) == 0 || len(reply.Pages) > len(ranges) {
		return nil, ais.Errorf(ais.Internal, "node %s sent %d pages for %d ranges", c.peer.id, len(reply.Pages), len(ranges))
	}
	if err := c.peer.catchUp(ctx, reply.Index); err != nil {
		return nil, err
	}
	if reply.Settled != c.disks.Map().Settled() { // it may not know yet that its records are outdated
		return nil, ais.Errorf(ais.StaleMap, "node %s knows another settled map, version %d", c.peer.id, reply.Settled)
	}
	return reply.Pages, nil
}

// proveLoss compares a slot with all records that the peer has listed for a gap.
func (c confirmedCheck) proveLoss(g gap, theirs page) (bool, error) {
	k := g.at.Key
	mine := c.disks.local(k)
	if mine.stores == nil || !theirs.Usable {
		return false, nil
	}
	lost, err := mine.lostRecord(g, theirs)
	if !lost && err == nil {
		lost, err = mine.lostTombstone(g, theirs)
	}
	if !lost || err != nil {
		return false, err
	}
	if err := mine.checkUnchanged(); err != nil {
		return false, err
	}
	c.log.Warn("a slot lacks a write that this target has acknowledged", "slot", k.Slot, "peer", c.peer.id)
	return true, nil
}

// lostRecord reports whether the replica lacks a record that it must hold.
func (l local) lostRecord(g gap, theirs page) (bool, error) {
	for _, r := range theirs.Records {
		if !l.mustHold(r, g) {
			continue
		}
		missing, err := l.lacks(r)
		if missing || err != nil {
			return missing, err
		}
	}
	return false, nil
}

// lostTombstone reports whether the replica holds a record whose tombstone the peer has purged.
func (l local) lostTombstone(g gap, theirs page) (bool, error) {
	if !g.behind() {
		return false, nil // the peer has not listed the entire slot
	}
	peerHas := make(map[recordKey]bool, len(theirs.Records))
	for _, r := range theirs.Records {
		peerHas[r.Key] = true
	}
	var after ais.Stamp
	for {
		records, more, err := l.log(after, pageRecords)
		if err != nil {
			return false, err
		}
		for _, r := range records {
			if !peerHas[r.Key] && l.missedDelete(r, g, theirs.Watermark) && l.disks.kept(r) {
				return true, nil
			}
			after = r.Stamp
		}
		if !more || len(records) == 0 {
			return false, nil
		}
	}
}
