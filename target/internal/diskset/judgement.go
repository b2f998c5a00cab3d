package diskset

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap/invariant"
)

// MarkJudgement tells an observer which disks count as in sync. In production it does nothing.
func (s *Set) MarkJudgement() { s.views.markJudgement() }

func (vs *views) markJudgement() {
	if !invariant.Observed(vs.opt.Logger) || !vs.started.Load() {
		return
	}
	for {
		version := vs.currentVersion()
		event := invariant.Event{Step: invariant.DisksJudged, Map: vs.current().m, Synced: vs.syncedSlots()}
		if vs.currentVersion() == version {
			invariant.Mark(vs.opt.Logger, event)
			return
		}
	}
}

// syncedSlots returns invariant.Event.Synced.
func (vs *views) syncedSlots() map[ais.MountpathID]*ais.SlotSet {
	synced := map[ais.MountpathID]*ais.SlotSet{}
	for d := range vs.serving() {
		synced[d.Path.ID] = &ais.SlotSet{}
	}
	inUse := vs.opt.Buckets.InUse()
	if inUse.Highest() == 0 {
		return synced
	}
	for _, slot := range vs.opt.Scope {
		v := vs.of(slot, 1)
		for i, role := range v.Roles {
			slots := synced[v.disk(i).Path.ID]
			if slots != nil && role.InSync.Intersect(v.InSync).HasAll(inUse) {
				slots.Add(slot)
			}
		}
	}
	return synced
}
