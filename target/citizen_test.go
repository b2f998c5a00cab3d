package target

import (
	"context"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/peers"
	"github.com/ais/ais/test/testsize"
)

// citizen is one target of a town, over its process lives.
type citizen struct {
	w      *town
	id     ais.NodeID
	host   string
	mounts []string
	mem    *disk.Mem
	rng    *rand.Rand // of its own goroutines, guarded by w.mu

	overclaims atomic.Bool

	// Guarded by w.mu:
	due         []time.Time // when it applies each state, at the earliest
	at          int         // the state that it goes by
	dead        bool
	paused      bool
	stalled     bool // applies no new maps, but keeps serving
	target      *Target
	epoch       ais.Epoch
	died        chan struct{}
	grants      []grant
	book        time.Time // the primary's: when the newest lease it gave is out
	asked       time.Time // when the primary heard of it last
	report      report
	accused     time.Time // last
	accusedFrom time.Time
	mayReturn   time.Time

	cancel context.CancelFunc
	life   sync.WaitGroup
	paths  *mountpath.Set

	policy   atomic.Pointer[histories] // of the state that it goes by
	restored bool                      // the next start is from a snapshot
	rewound  []ais.MountpathID         // at the next start, these disks are
}

// grant is a lease: usable up to a moment, once a state is applied.
type grant struct {
	until time.Time
	state int
}

// report is what a renewal says.
type report struct {
	epoch         ais.Epoch
	whole, sealed ais.MapVersion
}

func newCitizen(w *town, id ais.NodeID) *citizen {
	c := &citizen{w: w, id: id, host: fmt.Sprintf("node%d:1", id), mounts: []string{"/mnt/a", "/mnt/b"}[:1+int(id)%2], dead: true,
		mem: disk.NewMem(disk.Options{Seed: uint64(id), Capacity: w.capacity}), rng: rand.New(rand.NewPCG(w.rng.Uint64(), 2)), mayReturn: time.Now()}
	if w.mounts != nil {
		c.mounts = w.mounts
	}
	for _, dir := range append([]string{"/node"}, c.mounts...) {
		if err := errors.Join(c.mem.MkdirAll(dir), c.mem.SyncDir("/")); err != nil {
			panic(err)
		}
	}
	if err := c.mem.SyncDir("/mnt"); err != nil {
		panic(err)
	}
	return c
}

func townConfig() volume.Config {
	c := volume.DefaultConfig()
	c.VolumeSize = 4 << 20
	c.IndexMemtable = 1 << 20
	c.IndexCache = testsize.Pick[int64](1<<20, 64<<20) // for the filters of a key with 100,000 versions
	c.StageBuffers = 4
	return c
}

// start begins a process life.
func (c *citizen) start() {
	w := c.w
	w.t.Helper()
	fail := func(err error) {
		if err != nil {
			w.t.Errorf("start of node %d: %v", c.id, err)
			panic(err)
		}
	}
	fsys := disk.FS(c.mem)
	if w.filesystem != nil {
		fsys = w.filesystem(c.mem)
	}
	paths, err := mountpath.Open(w.ctx, mountpath.Options{FS: fsys, Paths: c.mounts, Record: "/node/target.json", Cluster: 1,
		Logger: slog.New(slog.DiscardHandler), AllowSharedFilesystem: true, NewID: c.newID})
	fail(err)
	w.mu.Lock()
	known, used := w.states[c.at], c.epoch
	c.policy.Store(new(w.policies[c.at]))
	w.mu.Unlock()
	if c.restored {
		fail(paths.SkipEpochs(w.ctx, used))
	}
	ctx, cancel := context.WithCancel(w.ctx)
	mux := transport.NewMux()
	end, err := w.net.Endpoint(c.host, transport.Peer{Node: c.id, Roles: ais.RoleTarget, Cluster: 1}, transport.Options{Config: transport.Default(), Mux: mux})
	fail(err)
	carrier, err := peers.New(peers.Default(), end, func(id ais.NodeID) (string, bool) { return fmt.Sprintf("node%d:1", id), true }, nil)
	fail(err)
	began, epoch, died := time.Now(), paths.Epoch(), make(chan struct{})
	o := plainOptions()
	o.Self = c.id
	o.Disks = paths
	o.Seed = townSeed
	o.Map = known
	o.Volume = townConfig()
	o.few = w.few
	o.Logger = w.logger.With("node", c.id)
	o.Overclaims = c.overclaims.Load
	o.OverclaimsTo = func(ais.NodeID, ais.Slot) bool { return c.overclaims.Load() }
	o.Buckets = func() []*ais.Bucket { return w.bucket }
	o.Copies = c.copies
	o.Histories = func() histories { return *c.policy.Load() }
	o.PlainCounts = c.plainCounts
	o.Peers = linkedPeers{carrier, w, c.id}
	o.Forward = w.forward
	o.Lease = func() error { return c.leased(died) }
	o.LeaseMost = func() time.Duration { return townLife }
	o.Clock = func() ais.Instant { return ais.Instant(time.Since(began)) }
	o.Accuse = w.accuse
	o.OnNewIncarnation = func(e ais.Epoch) {
		w.mu.Lock()
		defer w.mu.Unlock()
		w.note("node %d begins life %d, it has lost a mountpath", c.id, e)
		c.epoch, c.grants = e, nil
	}
	o.Filling = func() Filling {
		filling, _ := w.repairSettings()
		return filling
	}
	o.Budget = pacing.New(func() pacing.Limits {
		filling, bandwidth := w.repairSettings()
		return pacing.Limits{Bandwidth: bandwidth, Multiplier: filling.Multiplier}
	})
	if w.equip != nil {
		w.equip(c, o, mux, end)
	}
	target, err := Open(ctx, *o)
	fail(err)
	if c.restored {
		c.restored = false
		fail(target.disks.Restored(ctx, known.Version()))
	}
	if len(c.rewound) > 0 {
		fail(target.RestoreDisks().Outdate(ctx, known.Version(), c.rewound...))
		c.rewound = nil
	}
	carrier.Serve(mux, target)
	port, err := w.net.Listen(c.host)
	fail(err)
	w.mu.Lock()
	c.target, c.epoch, c.paths, c.cancel, c.dead, c.paused = target, epoch, paths, cancel, false, false
	c.died, c.grants = died, nil
	w.rewire()
	w.mu.Unlock()
	w.note("node %d starts, life %d", c.id, epoch)
	for _, run := range []func(context.Context) error{
		func(ctx context.Context) error { return end.Run(ctx, port) }, carrier.Run, target.Run, c.follow, c.renew,
	} {
		c.life.Go(func() { _ = run(ctx) }) // what a crash breaks, breaks
	}

}

func (w *town) repairSettings() (filling Filling, bandwidth int64) {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.asked != nil {
		w.asked()
	}
	return w.filling, w.bandwidth
}

func (c *citizen) newID() (uint64, error) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	return c.rng.Uint64() | 1, nil
}

// crash ends the process life, as power loss does or kill -9.
func (c *citizen) crash(mode disk.CrashMode) {
	w := c.w
	w.mu.Lock()
	if c.dead {
		w.mu.Unlock()
		return
	}
	c.dead = true
	close(c.died)
	w.rewire()
	rng := rand.New(rand.NewPCG(c.rng.Uint64(), 3))
	w.mu.Unlock()
	w.note("node %d dies, mode %d", c.id, mode)
	next := c.mem.Crash(rng, mode)
	c.cancel()
	c.life.Wait()
	_ = c.paths.Close() // on a disk that is gone
	c.mem = next
}

// pause stops a process, as far as others see; or has it go on.
func (c *citizen) pause(stopped bool) {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if !c.dead {
		c.w.note("node %d paused: %v", c.id, stopped)
		c.paused = stopped
		c.w.rewire()
	}
}

// follow applies what was agreed on, late.
func (c *citizen) follow(ctx context.Context) error {
	tick := time.NewTicker(townTick / 2)
	defer tick.Stop()
	for {
		select {
		case <-tick.C:
		case <-ctx.Done():
			return nil
		}
		for c.followOne() {
		}
	}
}

func (c *citizen) followOne() bool {
	w := c.w
	w.mu.Lock()
	next := c.at + 1
	if c.paused || c.stalled || next >= len(w.states) || c.due[next].After(time.Now()) {
		w.mu.Unlock()
		return false
	}
	if c.rng.IntN(4) == 0 { // as a snapshot brings it
		for next+1 < len(w.states) && !c.due[next+1].After(time.Now()) {
			next++
		}
	}
	m := w.states[next]
	c.policy.Store(new(w.policies[next]))
	w.mu.Unlock()
	if err := c.target.Apply(m); err != nil {
		w.note("node %d applies map %d: %v", c.id, m.Version(), err)
		return false
	}
	w.mu.Lock()
	defer w.mu.Unlock()
	c.at = next
	return true
}

// renew renews the lease, and tells how the target stands.
func (c *citizen) renew(ctx context.Context) error {
	for {
		changed := c.target.Changed()
		c.renewOnce(ctx)
		timer := time.NewTimer(townLife / 4)
		select {
		case <-timer.C:
		case <-changed:
			_ = flow.Sleep(ctx, townTick/4) // many things change at once
		case <-ctx.Done():
			timer.Stop()
			return nil
		}
		timer.Stop()
	}
}

func (c *citizen) renewOnce(ctx context.Context) {
	w := c.w
	sent := time.Now()
	w.mu.Lock()
	said := report{epoch: c.epoch, whole: c.target.Settleable(), sealed: c.target.Sealed()}
	there, back := time.Duration(c.rng.Int64N(int64(30*time.Millisecond))), time.Duration(c.rng.Int64N(int64(30*time.Millisecond)))
	paused := c.paused
	w.mu.Unlock()
	if paused {
		return
	}
	_ = flow.Sleep(ctx, there)
	state, ok := w.receive(c, said)
	_ = flow.Sleep(ctx, back)
	w.mu.Lock()
	defer w.mu.Unlock()
	if ok && !c.paused && said.epoch == c.epoch {
		c.grants = append(c.grants, grant{sent.Add(townLife * 95 / 100), state})
		if len(c.grants) > 8 {
			c.grants = c.grants[1:]
		}
	}
}

// receive is the primary's side of a renewal.
func (w *town) receive(c *citizen, said report) (state int, ok bool) {
	w.mu.Lock()
	defer w.mu.Unlock()
	now := time.Now()
	n, known := w.newest().Node(c.id)
	if !known || c.dead || said.epoch != c.epoch {
		return 0, false
	}
	if n.Epoch < said.epoch {
		if now.Before(c.mayReturn) || !w.agree(w.newest().Start([]cmap.Start{{ID: c.id, Epoch: said.epoch, Seat: n.Seat, Versions: n.Versions}})) {
			return 0, false
		}
		n, _ = w.newest().Node(c.id)
	}
	c.asked = now
	c.report = said
	if n.State != cmap.Alive || w.accused(c, now) || now.Before(c.mayReturn) {
		return 0, false
	}
	if c.at+1 < len(w.states) && now.Sub(w.when[c.at+1]) > townLife && now.Before(c.book) {
		return 0, false // it does not apply what it is told
	}
	c.book = now.Add(townLife)
	return len(w.states) - 1, true
}

func (c *citizen) leasedNow() bool {
	for _, g := range c.grants {
		if time.Now().Before(g.until) && g.state <= c.at {
			return true
		}
	}
	return false
}

// leased is the target's question about its lease.
func (c *citizen) leased(died <-chan struct{}) error {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if c.died == died && !c.dead && c.leasedNow() {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "node %s has no lease", c.id)
}

// accuse takes the word that a target does not answer.
func (w *town) accuse(id ais.NodeID) {
	w.mu.Lock()
	defer w.mu.Unlock()
	c := w.nodes[id]
	if c == nil {
		return
	}
	now := time.Now()
	if now.Sub(c.accused) > townLife {
		c.accusedFrom = now
	}
	c.accused = now
}

// now returns the target of a citizen, or nil while it is dead or paused.
func (c *citizen) now() *Target {
	c.w.mu.Lock()
	defer c.w.mu.Unlock()
	if c.dead || c.paused {
		return nil
	}
	return c.target
}
