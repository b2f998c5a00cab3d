package precopy

import (
	"time"

	"github.com/ais/ais"
)

const advanceEvery = 2 * time.Second

// reportAdvance calls Options.Advanced until done is closed, and once more then.
func (p *plan) reportAdvance(done <-chan struct{}) {
	tick := time.NewTicker(advanceEvery)
	defer tick.Stop()
	for ended := false; !ended; {
		select {
		case <-tick.C:
		case <-done:
			ended = true
		}
		p.opt.Advanced(p.slotsWorth())
	}
}

// slotsWorth converts the records that the destinations have into a number of slots. It includes those of earlier runs.
func (p *plan) slotsWorth() int {
	var slots ais.SlotSet
	var held, items int64
	for _, t := range p.assigned {
		log := t.from.Log
		slots.Add(log.Slot)
		items += t.from.Items
		held += min(t.from.Items, int64(t.to.Store.SlotDigest(log.Slot, log.Copies).Count))
	}
	return int(float64(slots.Count()) * float64(held) / float64(max(items, 1)))
}

// ShownDone returns the finished slots that a status shows. A copy finishes all its slots at its end, which can be days
// away, so its advance counts before that. The last slot counts only when it is finished.
func ShownDone(finished, withAdvance, total int) int {
	return max(finished, min(withAdvance, total-1))
}
