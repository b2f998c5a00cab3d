package tablestore

import (
	"context"
	"errors"
	"io/fs"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/mountpath"
)

const (
	// A round places all tables, and then compares checksPerStep of them with the index in each step.
	stepEvery     = time.Second
	checksPerStep = 200
	roundEvery    = 5 * time.Second // at most
	// The checks rest restFactor times as long as a step took, because each may cost a seek.
	restFactor = 20
	restMax    = 30 * time.Second

	// refusalsMax is how often a table is offered to replicas that do not take it.
	refusalsMax = 12
	// fillGrace is how long the table of a cached bucket's shard waits for the copy to be stored.
	fillGrace = time.Minute
)

// upkeep is the state of Run.
type upkeep struct {
	*Store
	placedFor  placement
	began      time.Time // the round
	unchecked  []located // in this round
	restsUntil time.Time
}

// placement has what decides where tables belong.
type placement struct {
	version ais.MapVersion
	layout  *mountpath.Layout
}

// located is one file.
type located struct {
	folder *folder
	name   fileName
	*entry
}

// Run makes the tables on a target follow their shards, until ctx ends.
func (s *Store) Run(ctx context.Context) error {
	u := upkeep{Store: s}
	for ctx.Err() == nil {
		changed := s.State.Changed()
		u.step(ctx, time.Now())
		select {
		case <-changed:
		case <-flow.Tick(stepEvery):
		case <-ctx.Done():
		}
	}
	return nil
}

func (u *upkeep) step(ctx context.Context, now time.Time) {
	view := u.State.View()
	current := placement{view.Map().Version(), u.Disks.Arrangement().Aim}
	switch {
	case len(u.unchecked) == 0 && now.Sub(u.began) >= roundEvery:
		u.began = now
		u.unchecked = u.place(ctx, view)
	case current != u.placedFor:
		u.place(ctx, view)
	}
	u.placedFor = current
	if now.Before(u.restsUntil) {
		return
	}
	count := min(len(u.unchecked), checksPerStep)
	for _, l := range u.unchecked[:count] {
		if ctx.Err() == nil && l.folder.path.Err() == nil && u.isGarbage(view, l, now) {
			l.folder.remove(l.name)
		}
	}
	u.unchecked = u.unchecked[count:]
	u.restsUntil = now.Add(min(restFactor*time.Since(now), restMax))
}

// place moves the tables that belong on another node or mountpath, and returns the others.
func (u *upkeep) place(ctx context.Context, view *control.View) (staying []located) {
	self, ok := view.Map().Node(u.State.Self())
	away := !ok || self.State == cmap.Down || self.State == cmap.Maintenance // its shards stay here meanwhile
	var failed []ais.NodeID
	for _, f := range u.readable() {
		if f.list() != nil {
			continue
		}
		for name, e := range f.entries() {
			l := located{f, name, e}
			b, exists := view.BucketByID(name.bucket)
			switch {
			case ctx.Err() != nil:
				return nil
			case !exists:
				f.remove(name)
			case !away && !slices.Contains(replicasOf(view, b, name.slot), u.State.Self()):
				failed = u.handOver(ctx, u.State.View(), b, l, failed)
			case !u.move(l):
				staying = append(staying, l)
			}
		}
	}
	return staying
}

// handOver sends a table to the replicas of its shard, except those that have failed in this pass. It returns these.
func (u *upkeep) handOver(ctx context.Context, view *control.View, b *ais.Bucket, l located, failed []ais.NodeID) []ais.NodeID {
	replicas := replicasOf(view, b, l.name.slot)
	if len(replicas) == 0 || slices.Contains(replicas, u.State.Self()) {
		return failed
	}
	hasFailed := func(node ais.NodeID) bool { return slices.Contains(failed, node) }
	nodes := slices.DeleteFunc(slices.Clone(replicas), hasFailed)
	if len(nodes) > 0 {
		encoded, ok := l.readOrRemove()
		if !ok {
			return failed
		}
		for i, err := range u.send(ctx, view, nodes, encoded) {
			if err != nil {
				failed = append(failed, nodes[i])
			}
		}
	}
	l.refusals++
	if !slices.ContainsFunc(replicas, hasFailed) || l.refusals >= refusalsMax {
		l.folder.remove(l.name)
	}
	return failed
}

// move reports whether a table has left its folder for the mountpath of its slot.
func (u *upkeep) move(l located) bool {
	to := u.assigned(l.name.slot)
	if to == nil || to == l.folder {
		return false
	}
	encoded, ok := l.readOrRemove()
	if ok {
		_ = to.write(disktime.Upkeep, l.name, encoded, &entry{id: l.id, confirmed: l.confirmed}) // a lost table costs a scan
		l.folder.remove(l.name)
	}
	return true
}

// readOrRemove returns the record of a file, and removes a file that has none.
func (l located) readOrRemove() (encoded []byte, ok bool) {
	encoded, err := l.folder.read(disktime.Upkeep, l.name, recordBytesMax)
	if err == nil {
		_, err = decodeRecord(encoded)
	}
	if err != nil {
		l.folder.remove(l.name)
	}
	return encoded, err == nil
}

// isGarbage reports whether a file is damaged, or has outlived its shard.
func (u *upkeep) isGarbage(view *control.View, l located, now time.Time) bool {
	if l.id == nil {
		head, err := l.folder.read(disktime.Upkeep, l.name, headBytesMax)
		if err != nil {
			return errors.Is(err, fs.ErrNotExist)
		}
		id, _, err := decodeHead(head)
		if err != nil || u.nameOf(id) != l.name {
			return true
		}
		l.id = &id
		l.confirmed = id.Created
	}
	b, ok := view.BucketByID(l.name.bucket)
	if !ok {
		return true
	}
	gone := u.isGone(view, b, l.name, l.entry)
	mayArrive := l.confirmed.IsZero() && now.Sub(l.since) < fillGrace
	return gone && !mayArrive
}

// isGone reports whether a disk that is in sync lacks the shard of a table. It reads nothing while the slot is
// unchanged, and only the index while the version is the one that it has confirmed.
func (s *Store) isGone(view *control.View, b *ais.Bucket, name fileName, e *entry) bool {
	index := s.Index(view.Map().Version(), name.slot, view.Copies(b))
	if index == nil {
		return false
	}
	sum := index.SlotDigest(name.slot, uint8(view.Copies(b))).Sum // first, so that a change meanwhile shows next time
	if sum == e.slotSum && sum != [2]uint64{} {
		return false
	}
	history, err := index.Head(b.ID, e.id.key, e.id.Version)
	if err != nil {
		return false
	}
	stored := history.Of(e.id.Version)
	if stored.Kind != siteorder.Data {
		return true
	}
	if stored.Created == e.confirmed {
		e.slotSum = sum
		return false
	}
	o, err := index.Stat(b.ID, e.id.key, &e.id.Version)
	if err != nil {
		return false
	}
	if identityOf(b, o) != *e.id {
		return true
	}
	e.confirmed = o.Created
	return false
}
