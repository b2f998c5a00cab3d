package target

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/replica"
)

// serves reports whether clients may be answered from an inquiry. A salvage will not do while records move between copy
// counts: the replica sets of another count may still have them, and only a backfill asks those.
func (t *Target) serves(q *replica.Inquiry, copies int) bool {
	return q.Witnessed() || q.Final() && len(t.withMixed(copies)) == 1
}

// withSelf lets a home ask its own disks as it asks a neighbor.
type withSelf struct {
	Peers
	t *Target
}

func (p withSelf) Fetch(ctx context.Context, to ais.NodeID, q *replica.Fetch) (*replica.Fetched, error) {
	if to == p.t.opt.Self {
		return p.t.Fetch(ctx, to, q)
	}
	return p.Peers.Fetch(ctx, to, q)
}

func (p withSelf) FetchExtent(ctx context.Context, to ais.NodeID, q *replica.FetchExtent) (*replica.FetchedExtent, error) {
	if to == p.t.opt.Self {
		return p.t.FetchExtent(ctx, to, q)
	}
	return p.Peers.FetchExtent(ctx, to, q)
}

// currentHere reports whether the lead store has the current version of the key, although older replica sets have no
// reachable witness. That holds if the version is committed and this target witnessed every set since it was written.
func (l *looking) currentHere(ctx context.Context) bool {
	current, object, err := l.o.lead.IndexedVersion(l.o.bucket.ID, l.o.name, nil)
	if err != nil || object == nil {
		return false
	}
	for _, a := range l.answers {
		if a.from == l.t.opt.Self && !a.held.Rest.Less(current.Created) {
			return false // the page of the other local disks does not reach down to it
		}
		if slices.ContainsFunc(a.held.Items, func(it volume.Item) bool { return a.from == l.t.opt.Self && current.Modified.Less(it.Modified) }) {
			return false // another local disk has a later record
		}
	}
	written := ais.MapVersion(current.Created.MapVersion())
	for k, witness := range neighbor.OwnWords(l.view, l.st, l.t.opt.Self)[:len(l.st.Chain)] {
		over := k+1 < len(l.st.Chain) && l.st.Chain[k+1].Version <= written
		if !over && !witness && len(l.st.Chain[k].Nodes) > 0 {
			return false
		}
	}
	if written <= l.st.Chain[0].Version || l.st.Chain[0].Version == 0 {
		return false
	}
	return l.ownTenure(&current) || !l.o.lead.Stable(l.o.s.ID(), current.Copies).Less(current.Modified) ||
		l.t.writeAnew(ctx, l.o.s, l.tn, l.mounts, &current, true) == nil
}

func addTo[K comparable](sets map[K]*ais.SlotSet, k K, slot ais.Slot) {
	if sets[k] == nil {
		sets[k] = &ais.SlotSet{}
	}
	sets[k].Add(slot)
}
