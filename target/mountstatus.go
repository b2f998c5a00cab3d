package target

import (
	"slices"

	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/volume"
)

// MountStatus is how one mountpath stands.
type MountStatus struct {
	Path  *mountpath.Path
	Stats volume.Stats
	Err   error // why it does not serve

	// Leaving are the slots that lie on it and are to lie elsewhere. Of these, Waiting lack something that other targets
	// may have, and move later; Failed could not be moved.
	Leaving, Waiting, Failed int
	// Missed are the slots of which it held what nobody else here has whole, when it was lost.
	Missed int
}

// Status gives the state of all mountpaths.
func (t *Target) Status() []MountStatus {
	g := t.ground.Load()
	l := make([]MountStatus, len(g.mounts))
	for i, m := range g.mounts {
		l[i].Path = m.path
		st, err := m.serving()
		if err != nil {
			l[i].Err = err
		} else {
			l[i].Stats = st.Stats()
		}
		for _, missed := range g.arrangement.Missed {
			if missed.Mountpath == m.path.ID {
				l[i].Missed = missed.Slots.Count()
			}
		}
	}
	t.countLeaving(g, l)
	return l
}

// Astray reports whether some slots do not lie on the mountpaths on which they are to lie, or something is to be taken
// over from one that is back.
func (t *Target) Astray() bool { return t.ground.Load().astray().Count() > 0 }

// countLeaving counts the slots that are to leave each mountpath.
func (t *Target) countLeaving(g *ground, l []MountStatus) {
	if len(g.earlier) == 0 {
		return
	}
	t.resilver.mu.Lock()
	waiting, failing := t.resilver.waiting, t.resilver.failing
	t.resilver.mu.Unlock()
	at, m, most := map[*mount]*MountStatus{}, t.cluster.Load(), t.copiesMost()
	for i, on := range g.mounts {
		at[on] = &l[i]
	}
	for i := range g.earlier {
		for slot := range g.earlier[i].slots.All() {
			now, aim := g.earlier[i].of(slot), g.aim.of(slot)
			n := 1
			for n < len(now) && t.placement(m).LocalPlace(slot, n) < most {
				n++
			}
			for _, on := range now[:n] {
				if slices.Contains(aim[:min(n, len(aim))], on) {
					continue
				}
				s := at[on]
				s.Leaving++
				if waiting.Has(slot) {
					s.Waiting++
				}
				if failing.Has(slot) {
					s.Failed++
				}
			}
		}
	}
}
