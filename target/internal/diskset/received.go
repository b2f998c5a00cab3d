package diskset

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/replica"
)

// received are the writes that look outdated, but that a home has sent to this process. A write that was under way when
// the node returned has an old stamp, and no witness lists it while it is pending. If Check removed it as deleted, the
// home would acknowledge it on a confirmation that is no longer true. After a restart the home sends it again.
type received [64]receivedShard

type receivedShard struct {
	lock   longLock // held while a record is removed
	stamps map[ais.Slot][]ais.Stamp
}

func newReceived() *received {
	r := &received{}
	for i := range r {
		r[i] = receivedShard{lock: newLongLock(), stamps: map[ais.Slot][]ais.Stamp{}}
	}
	return r
}

// locked returns the shard of a slot, which the caller must unlock.
func (r *received) locked(slot ais.Slot) *receivedShard {
	shard := &r[int(slot)%len(r)]
	shard.lock.Lock()
	return shard
}

// Receiving precedes the storing of a home's write, so that Check leaves its records alone.
func (s *Set) Receiving(w *replica.Write) {
	v := s.View(w.Slot, int(w.Copies))
	if v.Outdated == claims.None {
		return
	}
	for _, record := range w.Records {
		head, _, err := format.DecodeHead(record, 0, 0)
		if err != nil {
			continue // the store refuses it
		}
		suspect := func(d claims.Disk) bool { return !d.Claim.OpenSince(momentOf(head.Modified)).HasAll(d.Outdated()) }
		if slices.ContainsFunc(v.Disks, suspect) {
			s.received.add(w.Slot, head.Modified)
		}
	}
}

func (r *received) add(slot ais.Slot, stamp ais.Stamp) {
	shard := r.locked(slot)
	defer shard.lock.Unlock()
	if !slices.Contains(shard.stamps[slot], stamp) {
		shard.stamps[slot] = append(shard.stamps[slot], stamp)
	}
}

func (r *received) has(slot ais.Slot, stamp ais.Stamp) bool {
	shard := r.locked(slot)
	defer shard.lock.Unlock()
	return slices.Contains(shard.stamps[slot], stamp)
}

// unless calls remove if a write has not been received. One that arrives meanwhile is stored afterwards.
func (r *received) unless(slot ais.Slot, stamp ais.Stamp, remove func() error) error {
	shard := r.locked(slot)
	defer shard.lock.Unlock()
	if slices.Contains(shard.stamps[slot], stamp) {
		return nil
	}
	return remove()
}

// forget follows the last check of a slot.
func (r *received) forget(slot ais.Slot) {
	shard := r.locked(slot)
	defer shard.lock.Unlock()
	delete(shard.stamps, slot)
}
