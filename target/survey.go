package target

import (
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/redundancy/tolerance"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/volume"
)

type slotSurvey struct {
	turn     chan struct{} // holds an item while somebody uses the fields below; a survey pauses, so this is no mutex
	m        *cmap.Map
	version  uint64
	classes  []int
	replicas []tolerance.Replicas
}

// Holdings reports which slots this target holds, and which coded sets and damaged objects each bucket has here.
func (t *Target) Holdings() *tolerance.Report {
	m, replicas := t.surveySlots()
	if m != t.cluster.Load() { // a survey pauses for clients, and one of an older map is incomplete
		m, replicas = t.surveySlots()
	}
	r := &tolerance.Report{Node: t.opt.Self, Map: m.Version(), Cut: m.Cut(), Replicas: replicas,
		Sets: map[ais.BucketID][]ais.SetID{}, Lost: map[ais.BucketID]int{}}
	for _, st := range t.disks.Stores() {
		if slices.ContainsFunc(st.Inspections(), func(v volume.Inspection) bool { return v.Lacking }) {
			r.Damaged++
		}
		for _, ref := range st.ShardRefs() {
			set, _ := ref.Volume.Shard()
			r.Sets[ref.Bucket] = append(r.Sets[ref.Bucket], set)
		}
	}
	for bucket, sets := range r.Sets {
		slices.Sort(sets)
		r.Sets[bucket] = slices.Compact(sets)
	}
	for _, x := range t.Inspections(0) {
		for _, lost := range x.Lost {
			r.Lost[lost.Bucket]++
		}
	}
	return r
}

func (t *Target) surveySlots() (*cmap.Map, []tolerance.Replicas) {
	y := &t.survey
	y.turn <- struct{}{}
	defer func() { <-y.turn }()
	classes := t.opt.countsInUse(func(b ais.BucketID) uint32 { return 1 << t.opt.Copies(b) })
	m, version := t.cluster.Load(), t.disks.Version()
	if y.m == m && y.version == version && slices.Equal(y.classes, classes) {
		return m, y.replicas
	}
	y.m, y.version, y.classes, y.replicas = m, version, classes, nil
	type alike struct {
		view  *diskset.View
		chain *cmap.Group
	}
	for _, class := range classes {
		byDisks, known := map[string]*ais.SlotSet{}, map[alike]string{}
		pass := slotPass{t: t}
		for _, slot := range t.scope {
			pass.next(t.life)
			key := alike{t.disks.View(slot, class), &t.placement(m).Groups(slot, class)[0]}
			disks, ok := known[key]
			if !ok {
				disks = string(redundancyOf(key.view, t.standingOf(m, slot, class), t.opt.Self))
				known[key] = disks
			}
			if disks != "" && !t.incomplete(t.disks.Replicas(slot, class), class) {
				addTo(byDisks, disks, slot)
			}
		}
		for disks, slots := range byDisks {
			y.replicas = append(y.replicas, tolerance.Replicas{Copies: class, Disks: []byte(disks), Slots: slots.AppendTo(nil)})
		}
	}
	return m, y.replicas
}

// redundancyOf returns tolerance.Replicas.Disks for one slot, or nothing if this target holds none of it.
func redundancyOf(v *diskset.View, st *replica.Standing, self ais.NodeID) []byte {
	if !slices.ContainsFunc(st.Chain, func(g cmap.Group) bool { return slices.Contains(g.Nodes, self) }) {
		return nil
	}
	disks := v.Redundancy(st, self)
	if slices.Min(disks) == slices.Max(disks) {
		return disks[:1]
	}
	return disks
}
