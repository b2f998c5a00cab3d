package restore

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/replica"
)

// copies returns the target's positions and digests in the slots that it has backfilled since the peer held them.
// No peer has a confirmation of those records until the history is shortened.
func (c comparison) copies() (all []position, digests [][2]uint64) {
	m, counts := c.disks.Map(), c.disks.Counts()
	copied := func(set cmap.Group) bool {
		return slices.Contains(set.Nodes, c.peer) && !slices.Contains(set.Nodes, c.disks.Self)
	}
	for _, slot := range c.disks.Slots {
		for _, copies := range counts {
			k := slotKey{slot, uint8(copies)}
			if h := historyOf(m, k); !slices.ContainsFunc(h.sets, copied) || !h.together(c.disks.Self, c.disks.Self) {
				continue
			}
			mine, lead := c.disks.claim(k)
			for i := range mine.sets {
				if mine.copiedFrom(i, c.disks.Self, c.peer) {
					all, digests = append(all, c.positionOf(k)), append(digests, lead.SlotDigest(slot, k.Copies).Sum)
					break
				}
			}
		}
	}
	return all, digests
}

// originals lists the last records that a peer at a position must have got through a backfill.
func (d *Disks) originals(peer ais.NodeID, at position, digest [2]uint64) (t tail, err error) {
	t.Key = at.Key
	mine, lead := d.claim(at.Key)
	if lead == nil {
		return t, nil
	}
	if own := lead.SlotDigest(at.Key.Slot, at.Key.Copies); own.Count == 0 || own.Sum == digest {
		return t, nil
	}
	t.Records, err = d.lastRecords(lead, at, at.Watermark, func(r record) bool {
		i := max(mine.setOf(r.Stamp), 0)
		return mine.witness[i] && !slices.Contains(mine.sets[i].Nodes, peer)
	})
	return t, err
}

// compareOriginals doubts each replica set of which the target lacks a record. The first set stands for all earlier ones.
func (c comparison) compareOriginals(t tail) (err error) {
	mine, lead := c.disks.claim(t.Key)
	doubted := make([]bool, len(mine.sets))
	for _, r := range t.Records {
		i := max(mine.setOf(r.Stamp), 0)
		if doubted[i] || !mine.copiedFrom(i, c.disks.Self, c.peer) || !c.disks.kept(r) {
			continue
		}
		doubt := Doubt{t.Key.Slot, int(t.Key.Copies), replica.MomentOf(mine.generation, mine.sets[i].Version)}
		if doubted[i], err = c.doubtIfMissing(mine, lead, r, doubt); err != nil {
			return err
		}
	}
	return nil
}
