package thrash

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"os"
	"path/filepath"
	"slices"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/flow"
)

// Options say what is to be done.
type Options struct {
	Seed     uint64
	Duration time.Duration // of load and faults; healing and the last checks come after
	Nodes    int           // to begin with
	Clients  int
	Devices  int           // block devices, each with an iSCSI initiator
	Think    time.Duration // the pause of each client between two requests
	Faults   int           // the load goes on after Duration until so many have fired
	Gap      time.Duration // the longest pause between two attempts at a fault; 0 is 6 s
	Settle   time.Duration // faults pause once no map has settled for so long; 0: never
	Port     int           // the first of the ports that nodes use; 0: any free range
	Disks    int           // of each node; 0: one, or two where a nemesis takes one away
	Nemeses  []string      // names of Nemeses; "all" is all of them; none: no faults
	Dir      string        // for the nodes' data; "" is a new one in the system's folder for such
	Keep     bool          // the data stays also if nothing is wrong
	Program  string        // the ais that runs as node
	Progress io.Writer

	DataFaults int           // the load also goes on until so many faults have damaged or removed data
	Span       time.Duration // the longest time for which a fault is held; 0 is 20 s

	// DiskSize, if set, replaces the load and the faults with the space cycle, on filesystems of so many bytes. It needs root.
	DiskSize int64
	Policy   string // of the bucket in that cycle; "" is copies=2

	// TwoSites runs two clusters of Nodes each that replicate to each other, with their own load and faults. Gap 0 is then a minute.
	TwoSites bool
}

// Default is a run of three minutes with all nemeses. It lacks Program and Progress.
func Default() Options {
	return Options{Seed: 1, Duration: 3 * time.Minute, Nodes: 5, Clients: 16, Nemeses: []string{"all"}}
}

// Validate checks the options and resolves "all".
func (o *Options) Validate() error {
	switch {
	case o.Nodes < 1 || o.Nodes > nodesMax-2:
		return fmt.Errorf("nodes: %d: want 1 to %d", o.Nodes, nodesMax-2)
	case o.Clients < 1 || o.Clients > 1000:
		return fmt.Errorf("clients: %d: want 1 to 1000", o.Clients)
	case o.Devices < 0 || o.Devices > devicesMax:
		return fmt.Errorf("devices: %d: want 0 to %d", o.Devices, devicesMax)
	case o.Faults < 0 || o.Faults > 0 && len(o.Nemeses) == 0:
		return fmt.Errorf("faults: %d: want 0 or more, and at least one nemesis", o.Faults)
	case o.Gap < 0 || o.Settle < 0:
		return fmt.Errorf("gap %v, settle %v: want 0 or more", o.Gap, o.Settle)
	case o.Span < 0:
		return fmt.Errorf("span: %v: want 0 or more", o.Span)
	case o.Port < 0 || o.Port > lastFirstPort:
		return fmt.Errorf("port: %d: want 0 to %d", o.Port, lastFirstPort)
	case o.Duration < time.Second:
		return fmt.Errorf("duration: %v: want at least 1s", o.Duration)
	}
	if o.TwoSites {
		if err := o.validateSites(); err != nil {
			return err
		}
	}
	if o.DiskSize != 0 {
		if err := o.validateCycle(); err != nil {
			return err
		}
	} else if o.Policy != "" {
		return errors.New("policy: it applies only to a run with a disk size")
	}
	if slices.Contains(o.Nemeses, "all") {
		o.Nemeses = nemesesFor(o.Nodes)
	}
	if o.DataFaults < 0 || o.DataFaults > 0 && !slices.ContainsFunc(o.Nemeses, destroysData) {
		return fmt.Errorf("data-faults: %d: want 0 or more, and a nemesis that damages or removes data", o.DataFaults)
	}
	twoDisks := []string{nemesisUnmount, nemesisForget, nemesisUnplug, nemesisUnplugRot, nemesisReplace}
	losesDisks := slices.ContainsFunc(o.Nemeses, func(n string) bool { return slices.Contains(twoDisks, n) })
	if o.Disks == 0 {
		if o.Disks = 1; losesDisks {
			o.Disks = 2
		}
	}
	if o.Disks < 1 || o.Disks > disksMax || o.Disks == 1 && losesDisks {
		return fmt.Errorf("mountpaths: %d: want 1 to %d, and 2 at least with any of the nemeses %v", o.Disks, disksMax, twoDisks)
	}
	for _, n := range o.Nemeses {
		if !slices.Contains(Nemeses(), n) {
			return fmt.Errorf("nemesis %q: want one of %v, or all", n, Nemeses())
		}
	}
	return nil
}

// run is one run.
type run struct {
	settledAt atomic.Int64 // when the newest map was last seen to be settled
	founded   atomic.Bool  // the first node has started: when it loses its data it must join like any other

	Options
	number   uint32
	clock    func() int64 // nanoseconds since the run began
	bucket   string
	sizeMax  int64 // of a value; 0 is SizeMax
	partSize int64 // of a multipart upload; 0 is partBytes
	fleet    *fleet
	client   *client
	names    *names
	ledger   *ledger
	settles  bool // maps are settled: objects move
	rooms    rooms
	feed     *follower // nil if the program has no change feed
	hosts    []*host
	wire     *network     // nil where no nemesis needs it
	idle     sync.RWMutex // clients hold it shared for each request; a fault holds it to keep them idle

	mu struct {
		sync.Mutex
		checked int
	}
}

func (r *run) now() int64 { return r.clock() }

const lineEvery = 10 * time.Second

// Run makes a cluster, lets clients work on it under faults, heals it, and holds all that was answered to
// what was written. An error says why it could not do so; whether anything is wrong is in the report.
func Run(ctx context.Context, o Options) (report *Report, err error) {
	if err := o.Validate(); err != nil {
		return nil, err
	}
	kept := o.Dir != ""
	if !kept {
		if o.Dir, err = os.MkdirTemp("", "ais-thrash-"); err != nil {
			return nil, err
		}
	}
	if o.Dir, err = filepath.Abs(o.Dir); err != nil {
		return nil, err
	}
	if err := os.MkdirAll(o.Dir, 0o700); err != nil {
		return nil, err
	}
	r := &run{Options: o, number: rand.Uint32()}
	began := time.Now()
	r.clock = func() int64 { return int64(time.Since(began)) }
	r.ledger = newLedger(&o, r.number, r.now)
	r.fleet = newFleet(o.Program, o.Dir)
	r.fleet.disks = o.Disks
	r.fleet.iscsi = o.Devices > 0
	r.names = newNames(r.number, r.now, warmKeys)
	r.client = newClient(r.fleet.access, r.fleet.secret, r.fleet.address)
	r.bucket = fmt.Sprintf("thrash-%08x", r.number)
	defer r.client.close()
	err = r.all(ctx)
	report = r.ledger.finish()
	if o.DiskSize == 0 && !o.TwoSites {
		report.Keys, report.Checked = len(r.names.every()), r.mu.checked
	}
	if err == nil && !report.Failed() && !o.Keep && !kept {
		return report, os.RemoveAll(o.Dir)
	}
	report.Dir = o.Dir
	return report, err
}

// all is the run from the first process to the last.
func (r *run) all(ctx context.Context) error {
	defer r.rooms.close(r.ledger)
	defer r.fleet.stopAll(ctx)
	if r.fleet.base = r.Port; r.Port == 0 {
		if err := r.fleet.findPorts(ctx, r.number); err != nil {
			return err
		}
	} else if !portsFree(ctx, r.Port) {
		return fmt.Errorf("some of the %d ports from %d on are in use", portsPerNode*nodesMax, r.Port)
	}
	if r.TwoSites {
		return r.twoSites(ctx)
	}
	if needsNetwork(r.Nemeses) {
		r.fleet.subnet = fmt.Sprintf("127.%d.%d", 64+r.number%128, r.number>>8%256)
		r.wire = newNetwork(ctx, r.fleet, r.Seed)
		defer r.wire.close()
	}
	if slices.Contains(r.Nemeses, nemesisFull) {
		r.rooms.open(ctx, r.Dir)
		if r.rooms.why != nil {
			r.ledger.note("no disk can be filled up here: %v", r.rooms.why)
		}
	}
	if err := r.form(ctx); err != nil {
		return err
	}
	if r.DiskSize > 0 {
		return r.cycle(ctx)
	}
	var err error
	if r.feed, err = r.newFollower(ctx); err != nil {
		return err
	}
	if err := r.createDevices(ctx); err != nil {
		return err
	}
	r.ledger.event("%d nodes are ready", r.Nodes)
	r.storm(ctx)
	if ctx.Err() != nil {
		return ctx.Err()
	}
	r.ledger.requireFired(&r.Options)
	return r.judge(ctx)
}

// storm is the load with the faults.
func (r *run) storm(ctx context.Context) {
	load, end := context.WithCancel(ctx)
	defer end()
	aside, stop := context.WithCancel(ctx)
	var clients, others sync.WaitGroup
	for i := range r.Clients {
		clients.Go(func() { newWorker(r, i+1).work(load) })
	}
	for _, h := range r.hosts {
		clients.Go(func() { h.work(load) })
	}
	others.Go(func() { r.tell(aside) })
	others.Go(func() { r.watch(aside) })
	others.Go(func() { r.lookAfter(aside) })
	if r.feed != nil {
		others.Go(func() { r.feed.follow(aside) })
	}
	r.settledAt.Store(r.now())
	s := newScheduler(r, &r.rooms)
	others.Go(func() { s.schedule(load, ctx) })
	s.awaitFaults(ctx)
	end()
	clients.Wait()
	stop()
	others.Wait()
}

// tell writes a line now and then, and reports nodes that ended by themselves.
func (r *run) tell(ctx context.Context) {
	last := time.Now()
	for flow.Sleep(ctx, lineEvery) == nil {
		r.reportDied()
		r.ledger.line(time.Since(last))
		last = time.Now()
	}
	r.reportDied()
	r.ledger.line(time.Since(last))
}

func (r *run) reportDied() {
	for _, m := range r.fleet.died() {
		r.ledger.violation(&Violation{Kind: Unhealed, Message: m.name() + " exited unexpectedly; the end of its log:\n" +
			tail(filepath.Join(r.Dir, m.name()+".log"), 20)})
	}
}

// lookAfter checks keys that were replaced while the run goes on, and shortens their histories: so a run of
// hours needs no more memory than one of minutes, but for the names.
func (r *run) lookAfter(ctx context.Context) {
	w := newWorker(r, r.Clients+1)
	for flow.Sleep(ctx, 20*time.Millisecond) == nil {
		for h := r.names.next(); h != nil && ctx.Err() == nil; h = r.names.next() {
			w.retire(ctx, h)
			r.names.retire(h)
		}
	}
}

// checkKey judges a history; false: something is wrong with it.
func (r *run) checkKey(h *History) bool {
	r.mu.Lock()
	r.mu.checked++
	r.mu.Unlock()
	v := h.check(checkMax)
	if v != nil {
		r.ledger.violation(v)
	}
	return v == nil
}
