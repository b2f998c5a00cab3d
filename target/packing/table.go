package packing

import (
	"cmp"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume"
)

// IdleMost is the time after which a plan counts as abandoned, and releases its volumes.
const IdleMost = 10 * time.Minute

const (
	plansMost = 8 // at once; the oldest goes
	walksMost = 8 // likewise
)

// table has the plans that a target has made, and which volumes have nothing left to be packed.
type table struct {
	mu     sync.Mutex
	plans  []*volume.Plan
	idle   map[ais.SetID]time.Time // since when a plan is known to be unused
	users  map[*volume.Plan]int    // a dropped plan is closed by its last
	walks  []*walk
	looked map[ais.BucketID]map[volumeOn]bool // by the last run of each bucket
	under  ais.MapVersion                     // of looked
}

// walk is how far a run of a job has come with the volumes of this target: each is looked at once.
type walk struct {
	run    string
	bucket ais.BucketID

	planning sync.Mutex // held while a set is planned
	partial  bool       // it may have passed over slots that were not in sync; guarded by planning
	// guarded by table.mu
	volumes map[volumeOn]bool // that there were when it began; true: it is behind
	next    map[ais.MountpathID]volume.Position
	set     ais.SetID // planned last
}

// volumeOn is a volume of a mountpath: ids are unique within one only.
type volumeOn struct {
	mount  ais.MountpathID
	volume ais.VolumeID
}

// WalkOf gives the walk of a run, and whether it just begins. The name of a run begins with its job and a slash. A job
// makes one set at a time here, so a new run drops the plan that a failed one has left, which keeps volumes from vacuum.
func (p *table) WalkOf(run string, bucket ais.BucketID) (w *walk, fresh bool) {
	p.mu.Lock()
	defer p.mu.Unlock()
	for _, w := range p.walks {
		if w.run == run && w.bucket == bucket {
			return w, false
		}
	}
	job, _, _ := strings.Cut(run, "/")
	for _, earlier := range p.walks {
		if earlier.bucket == bucket && strings.HasPrefix(earlier.run, job+"/") {
			p.drop(earlier.set)
		}
	}
	if len(p.walks) == walksMost {
		p.walks = p.walks[1:]
	}
	w = &walk{run: run, bucket: bucket, volumes: map[volumeOn]bool{}, next: map[ais.MountpathID]volume.Position{}}
	p.walks = append(p.walks, w)
	return w, true
}

// Find returns the plan of a set, or nil.
func (p *table) Find(set ais.SetID) *volume.Plan {
	p.mu.Lock()
	defer p.mu.Unlock()
	for x := range p.users { // one that is dropped during its commit still keeps the set
		if x.Set() == set {
			return x
		}
	}
	return p.find(set)
}

func (p *table) find(set ais.SetID) *volume.Plan {
	for _, x := range p.plans {
		if x.Set() == set {
			return x
		}
	}
	return nil
}

// Add keeps a plan. One that nobody has finished for long makes room.
func (p *table) Add(x *volume.Plan) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if len(p.plans) == plansMost {
		p.drop(p.plans[0].Set())
	}
	p.plans = append(p.plans, x)
}

// Use is Find for the job that works on the plan. The plan stays open until Release.
func (p *table) Use(set ais.SetID) *volume.Plan {
	p.mu.Lock()
	defer p.mu.Unlock()
	x := p.find(set)
	if x == nil {
		return nil
	}
	if p.users == nil {
		p.users = map[*volume.Plan]int{}
	}
	p.users[x]++
	delete(p.idle, set)
	return x
}

// Release ends a Use.
func (p *table) Release(x *volume.Plan) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.users[x]--
	p.closeIfUnused(x)
}

func (p *table) closeIfUnused(x *volume.Plan) {
	if p.users[x] == 0 && !slices.Contains(p.plans, x) {
		delete(p.users, x)
		x.Close()
	}
}

// Abandoned returns the plans that nobody has used since a call IdleMost ago.
func (p *table) Abandoned(now time.Time) (sets []ais.SetID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	idle := map[ais.SetID]time.Time{}
	for _, x := range p.plans {
		if idle[x.Set()] = cmp.Or(p.idle[x.Set()], now); now.Sub(idle[x.Set()]) >= IdleMost {
			sets = append(sets, x.Set())
		}
	}
	p.idle = idle
	return sets
}

// Drop forgets a plan.
func (p *table) Drop(set ais.SetID) {
	p.mu.Lock()
	defer p.mu.Unlock()
	p.drop(set)
}

func (p *table) drop(set ais.SetID) {
	if x := p.find(set); x != nil {
		p.plans = slices.DeleteFunc(p.plans, func(other *volume.Plan) bool { return other == x })
		p.closeIfUnused(x)
	}
}

// Ended ends a run's walk: unless it is partial, its volumes have nothing left of the bucket that this target would pack under a map.
func (p *table) Ended(w *walk, m ais.MapVersion) {
	p.mu.Lock()
	defer p.mu.Unlock()
	if p.looked == nil || p.under != m {
		p.looked = map[ais.BucketID]map[volumeOn]bool{}
		p.under = m
	}
	if !w.partial {
		p.looked[w.bucket] = w.volumes
	}
	w.volumes = map[volumeOn]bool{}
}

// Planned notes a plan of a run.
func (p *table) Planned(w *walk, x *volume.Plan) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.set = x.Set()
}

// Next returns what Passed has noted.
func (p *table) Next(w *walk, on ais.MountpathID) volume.Position {
	p.mu.Lock()
	defer p.mu.Unlock()
	return w.next[on]
}

// Passed notes which volumes a run has behind it, and where its next plan begins on their mountpath.
func (p *table) Passed(w *walk, on ais.MountpathID, volumes []ais.VolumeID, next volume.Position) {
	p.mu.Lock()
	defer p.mu.Unlock()
	w.next[on] = next
	for _, v := range volumes {
		w.volumes[volumeOn{on, v}] = true
	}
}

// Ahead reports whether a run is still to look at a volume.
func (p *table) Ahead(w *walk, on ais.MountpathID, v ais.VolumeID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	behind, known := w.volumes[volumeOn{on, v}]
	return known && !behind
}

// Extend adds a volume to a run, and reports whether it is new to it.
func (p *table) Extend(w *walk, on ais.MountpathID, v ais.VolumeID) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	behind, known := w.volumes[volumeOn{on, v}]
	w.volumes[volumeOn{on, v}] = behind
	return !known
}

// Looked reports whether the last run of a bucket had a volume, and has ended under a map.
func (p *table) Looked(bucket ais.BucketID, on ais.MountpathID, v ais.VolumeID, m ais.MapVersion) bool {
	p.mu.Lock()
	defer p.mu.Unlock()
	return p.under == m && p.looked[bucket][volumeOn{on, v}]
}
