package slots

import (
	"context"
	"log/slog"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/internal/diskset"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/replica"
)

const (
	self  ais.NodeID = 1
	other ais.NodeID = 2

	copies    = 2
	leaseMost = 10 * time.Second
)

// rig is one slot of a table with one disk in memory. The slot's replicas are self and other, in this order. It starts
// quiesced, but not ready.
type rig struct {
	*Slot
	*testing.T
	table  *Table
	opt    Options
	bucket *ais.Bucket
	key    Key
	lead   *volume.Store
}

func run(t *testing.T, test func(r *rig)) {
	synctest.Test(t, func(t *testing.T) {
		r := &rig{T: t, bucket: &ais.Bucket{ID: 1}, key: Key{1, "key"}}
		r.start()
		test(r)
	})
}

func must[T any](v T, err error) T {
	if err != nil {
		panic(err)
	}
	return v
}

func (r *rig) start() {
	log := slog.New(slog.DiscardHandler)
	fs := disk.NewMem(disk.Options{})
	r.succeeds(fs.MkdirAll("/node"))
	var ids atomic.Uint64
	paths := must(mountpath.Open(r.Context(), mountpath.Options{FS: fs, Paths: []string{"/mnt/a"}, Record: "/node/target.json", Cluster: 1,
		Logger: log, AllowSharedFilesystem: true, NewID: func() (uint64, error) { return ids.Add(1), nil }}))
	m := must(cmap.New(1).Join(cmap.Node{ID: self, Roles: ais.RoleTarget, Weight: 1, Epoch: paths.Epoch(), Seat: 1}))
	m = must(m.Join(cmap.Node{ID: other, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: 2}))
	m = must(m.Settle(m.Version()))
	slot := ais.Slot(0)
	for m.Group(slot, 1)[0] != self {
		slot++
	}
	r.opt = Options{
		Self: self, Scope: []ais.Slot{slot}, Maps: NewMaps(self, m), Seal: NewSeal(self, leases{time.Now()}, m), Buckets: buckets{}, Logger: log,
		Clock: volume.NewClock(paths.Target(), paths.Epoch(), uint16(m.Generation()), uint64(m.Version())),
	}
	config := volume.DefaultConfig()
	config.VolumeSize = 8 << 20
	config.IndexMemtable = 1 << 20
	config.IndexCache = 1 << 20
	config.StageBuffers = 4
	host := diskHost{opt: &r.opt, paths: paths}
	r.opt.Disks = must(diskset.Open(r.Context(), diskset.Options{
		Self: self, Paths: paths, Map: m, Clock: r.opt.Clock, Scope: r.opt.Scope, Config: config, Logger: log, Now: time.Now,
		Budget: pacing.New(func() pacing.Limits { return pacing.Limits{} }), Buckets: host, Resources: host, Signal: host, Node: host,
	}))
	r.Cleanup(r.opt.Disks.Start(context.WithoutCancel(r.Context())))
	r.table = New(r.opt)
	r.Slot = r.table.At(slot)
	r.lead = must(r.opt.Disks.Lead(slot, copies))
	r.table.Quiesce(r.Context(), m)
}

type leases struct{ start time.Time }

func (l leases) Now() ais.Instant     { return ais.Instant(time.Since(l.start)) }
func (leases) Longest() time.Duration { return leaseMost }

type buckets struct{}

func (buckets) Copies(ais.BucketID) int                                   { return copies }
func (buckets) CopiesAt(ais.BucketID, ais.MapVersion) int                 { return copies }
func (buckets) Epoch(st *replica.Standing, _ ais.BucketID) ais.MapVersion { return st.Epoch() }
func (buckets) Highest() int                                              { return copies }

// diskHost is what disks need as long as none fails and no bucket is converted.
type diskHost struct {
	diskset.Node // only Reopens is called

	opt   *Options
	paths *mountpath.Set
}

func (diskHost) InUse() claims.Counts                                                { return claims.Only(copies) }
func (diskHost) Within(claims.Counts, ais.MapVersion, ais.MapVersion) []ais.BucketID { return nil }
func (diskHost) Rewritten(_, _ ais.MapVersion) claims.Counts                         { return claims.None }
func (diskHost) EverConverted(_, _ ais.MapVersion) map[ais.BucketID]int              { return nil }
func (diskHost) Converted(claims.Counts) claims.Counts                               { return claims.None }
func (diskHost) CountOf(*volume.Item) int                                            { return copies }
func (diskHost) Incomplete(*volume.Store, int) bool                                  { return false }
func (diskHost) Withholds(ais.BucketID) bool                                         { return false }
func (diskHost) Multiplier() int                                                     { return 1 }
func (diskHost) Changed() <-chan struct{}                                            { return nil }
func (diskHost) Notify()                                                             {}

func (h diskHost) Placement(m *cmap.Map) *cmap.Memo { return h.opt.Maps.Placement(m) }

func (h diskHost) StoreOptions(d *diskset.Disk) volume.Options {
	return volume.Options{
		FS: d.Path.FS, Dir: d.Path.Data(), Cluster: h.paths.Cluster(), Target: h.paths.Target(), Mountpath: d.Path.ID, Space: d.Path.Space,
		Clock: h.opt.Clock, Logger: h.opt.Logger, Now: func() int64 { return time.Now().UnixMilli() },
		Slot:   func(ais.BucketID, string) ais.Slot { return h.opt.Scope[0] },
		Copies: func(ais.BucketID) uint8 { return copies },
	}
}

func (r *rig) newest() *cmap.Map { return r.opt.Maps.Load() }

func (r *rig) apply(m *cmap.Map) {
	r.succeeds(r.opt.Disks.Apply(r.Context(), m, true))
	r.table.Apply(m)
}

func (r *rig) setState(id ais.NodeID, state cmap.State) {
	r.apply(must(r.newest().SetStates([]cmap.StateChange{{ID: id, State: state}})))
}

// takeOver tries a whole takeover, and returns how far it came.
func (r *rig) takeOver() Stage {
	m := r.newest()
	r.table.Untaken(m)
	stage := r.BeginTakeover(m, claims.Only(copies)).Stage
	if stage == Reconciling && r.FinishTakeover(m, []int{copies}, true) {
		return Done
	}
	return stage
}

func (r *rig) serve() {
	r.Helper()
	r.opt.Seal.Heard(other, r.newest().Version())
	r.wantTakeover(Done)
}

func (r *rig) beginWrite() (Permit, error) {
	permit, _, err := r.BeginWrite(r.Context(), r.bucket, r.lead, copies, nil)
	return permit, err
}

// stamped is the Records of a write.
type stamped ais.Stamp

func (s stamped) Modified() ais.Stamp { return ais.Stamp(s) }
func (s stamped) Stamps() []ais.Stamp { return []ais.Stamp{ais.Stamp(s)} }

func (r *rig) enlist() *Write {
	r.Helper()
	w := &Write{}
	r.succeeds(w.Enlist(must(r.beginWrite()), r.key, stamped(r.opt.Clock.Stamp())))
	return w
}

// quiesce starts a Quiesce under the newest map, and returns a function that tells whether it has ended.
func (r *rig) quiesce() (ended func() bool) {
	m := r.newest()
	go r.table.Quiesce(r.Context(), m)
	return func() bool {
		synctest.Wait()
		return r.opt.Seal.Done() == m.Version()
	}
}

func (r *rig) succeeds(err error) {
	r.Helper()
	if err != nil {
		r.Fatal(err)
	}
}

func (r *rig) wantKind(what string, err error, kind ais.Kind) {
	r.Helper()
	if !ais.IsKind(err, kind) {
		r.Errorf("%s: got %v, want an error of kind %v", what, err, kind)
	}
}

func (r *rig) wantTakeover(want Stage) {
	r.Helper()
	if got := r.takeOver(); got != want {
		r.Fatalf("the takeover came to stage %d, want %d", got, want)
	}
}

func (r *rig) wantNoPermit(why string) {
	r.Helper()
	_, err := r.beginWrite()
	r.wantKind(why, err, ais.StaleMap)
}

func (diskHost) Reopens(*mountpath.Path, *diskset.Reopening) {}
