//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"io"
	"log/slog"
	"net"
	"net/http"
	"net/netip"
	"os"
	"runtime/pprof"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/cmap/invariant"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/test/simulated"
)

const (
	simulatedSubnet = "127.77.0"
	simulatedKeys   = 60 // beside the hot ones
	simulatedSize   = 320 << 10
	tendEvery       = 500 * time.Millisecond
)

// world is one scenario: a run of thrash whose fleet is simulated. It must live in a synctest bubble.
type world struct {
	*run
	ctx         context.Context
	shape       shape
	network     *simulated.Network
	servers     []*server
	processes   sync.WaitGroup // includes those that were killed, until they have noticed
	admin       administrator
	exposure    exposure
	checker     *diskChecker
	challenger  challenger
	tap         wiretap
	logLevel    slog.LevelVar
	began       time.Time
	versions    *objectLog // nil if there is none
	cold        *objectLog // likewise
	undoLog     *undoLog   // likewise
	large       *largeLog  // likewise
	locked      *objectLog // likewise
	expiring    *objectLog // likewise
	lasting     []*fault
	probers     []*worker // wait for their answers
	hasty       []*worker // give up soon, so that the scenario goes on
	paused      bool      // the steady clients are
	unfinalized bool      // the cluster may have the level of the previous release
	brimmed     bool      // the step brim has run
	full        bool      // it has filled the cluster
	blind       bool      // a node may serve old values, so nothing must be read
	stepsLeft   int       // after a violation
	tries       int       // of all polls
	coldBatches int
	bulkObjects int
	moreClients int
	emptying    atomic.Bool // everything is being deleted, which the histories do not record
	tended      time.Time
	excused     atomic.Pointer[[]string] // keys whose last change has been destroyed
	progress    *atomic.Int64            // counts the waits
}

func newWorld(ctx context.Context, c shape, out io.Writer) *world {
	r := &run{Options: Options{Seed: c.seed, Nodes: c.nodes, Progress: out},
		number: uint32(c.seed), bucket: "objects", sizeMax: simulatedSize, clock: orderingClock()}
	r.ledger = newLedger(&r.Options, r.number, r.now)
	r.names = newNames(r.number, r.now, simulatedKeys)
	r.fleet = newFleet("", "")
	r.fleet.subnet = simulatedSubnet
	r.fleet.base = 8000
	r.client = newClient(r.fleet.access, r.fleet.secret, func(i int) string {
		return fmt.Sprintf("%s.%d:%d", simulatedSubnet, i+1, r.fleet.base+i*portsPerNode)
	})
	w := &world{run: r, ctx: ctx, shape: c, network: simulated.NewNetwork(), began: time.Now(), unfinalized: c.unfinalized}
	w.logLevel.Set(usualLogLevel())
	w.network.Tap(w.overhear)
	w.admin.world = w
	w.exposure.world = w
	w.challenger.world = w
	w.checker = newDiskChecker(w)
	if c.versions != "none" {
		w.versions = &objectLog{world: w, bucket: versionsBucket}
	}
	if c.cold {
		w.cold = &objectLog{world: w, bucket: coldBucket}
	}
	if c.undo {
		w.undoLog = newUndoLog(w)
	}
	if c.hasLargeBucket() {
		w.large = &largeLog{objectLog: objectLog{world: w, bucket: largeBucket}}
	}
	if c.locked {
		w.locked = &objectLog{world: w, bucket: lockedBucket}
	}
	if c.expiring {
		w.expiring = &objectLog{world: w, bucket: expiringBucket}
	}
	if c.parts {
		r.partSize = ais.PartMin
	}
	outside := w.network.NewHost(netip.MustParseAddr(simulatedSubnet + ".100")).Start(ctx).Machine().Network
	r.client.http.Transport.(*http.Transport).DialContext = func(ctx context.Context, protocol, address string) (net.Conn, error) {
		return outside.Dial(ctx, net.Dialer{Timeout: dialMax}, protocol, address)
	}
	impatient := &client{signer: r.client.signer, address: r.client.address, http: r.client.http, patience: hastyMax}
	for i := range 4 {
		w.probers = append(w.probers, newWorker(r, 10+i))
		w.hasty = append(w.hasty, newWorker(r, 20+i))
		w.hasty[i].client = impatient
	}
	return w
}

// orderingClock never returns a time twice, so that histories keep their order while the simulated clock stands still.
func orderingClock() func() int64 {
	began := time.Now()
	var calls atomic.Int64
	return func() int64 { return int64(time.Since(began)) + calls.Add(1) }
}

// play runs a scenario to its end or to its first violation.
func (w *world) play(steps []action) {
	w.found()
	load, endLoad := context.WithCancel(w.ctx)
	defer endLoad()
	var clients sync.WaitGroup
	for i := range 2 {
		clients.Go(func() { w.sendSteadily(load, i+1) })
	}
	for i, a := range steps {
		if w.failed() {
			w.stepsLeft = len(steps) - i
			return
		}
		w.perform(a)
		w.wait(a.pause)
	}
	w.endFaults()
	endLoad()
	clients.Wait()
	for _, check := range []func(){w.awaitHealth, w.checkContent, w.checkBulk, w.checkFeed, w.checkExpiry, w.checkRedundancy, w.checkPools, w.checkGarbage, w.checkWire} {
		if !w.failed() {
			check()
		}
	}
}

// found starts the cluster and creates its buckets. It waits for no more than a user would.
func (w *world) found() {
	founder := w.addServer(w.shape.disks)
	if w.unfinalized {
		founder.level = feature.Automatic
	}
	founder.start()
	w.wait(200 * time.Millisecond) // the client would wait a second after a refusal
	w.await("the first node takes the settings", formMax, func() error {
		return w.admin.configure(append(w.shape.changedSettings(),
			"cluster.lease", "2s", "cluster.out_after", fmt.Sprint(w.shape.outAfter, "s"), "mountpath.probe", "1s", "feed.retention", "2400h")...)
	})
	if w.unfinalized {
		w.upgradeFounder()
	}
	for range w.shape.nodes - 1 {
		w.addServer(w.shape.disks).start()
	}
	if w.shape.nodes == 2 {
		w.addServer(0).start()
	}
	w.await("all nodes join", formMax, w.admin.allAlive)
	w.createBucket(w.bucket, w.shape.policy)
	w.checkFirstTolerance()
	if w.versions != nil {
		w.createVersionsBucket()
	}
	w.addExpiry()
	if w.shape.feed {
		w.followFeed()
	}
	if w.shape.filled > 0 {
		w.fillCluster()
	}
	w.await("writes succeed", formMax, w.tryWrites)
	w.changeKeys(0, simulatedKeys)
	if w.cold != nil {
		w.preload()
	}
	if w.undoLog != nil {
		w.undoLog.create()
	}
	if w.large != nil {
		w.large.create()
	}
	if w.locked != nil {
		w.createLockedBucket()
	}
	if w.expiring != nil {
		w.createExpiringBucket()
	}
}

// checkFirstTolerance requires that a sole node has its redundancy from the start. It has no data that a disk could lack.
func (w *world) checkFirstTolerance() {
	if w.shape.nodes > 1 || w.shape.policy == "copies=1" {
		return
	}
	for _, b := range w.servers[0].bays {
		q := queryFor(w.servers[0], b)
		q.Destroy = true
		w.await("a new node can do without "+b.Dir(), 0, func() error { return w.exposure.ask(q) })
	}
}

func (w *world) createBucket(name, policy string) {
	create := api.BucketCreate{Name: name, Policy: policy}
	if policy == policyAuto && w.unfinalized {
		create.Policy = "copies=2"
	}
	if w.shape.compressed {
		create.Compression = ais.CompressionZstd
	}
	w.create(create)
}

// createForZeros creates a bucket in which zeros take their space.
func (w *world) createForZeros(name, policy string) {
	w.create(api.BucketCreate{Name: name, Policy: policy})
}

func (w *world) create(create api.BucketCreate) {
	w.await("a bucket is created", formMax, func() error {
		return w.admin.do(func(ctx context.Context, c *api.Client) error {
			_, err := c.CreateBucket(ctx, create)
			return err
		})
	})
}

func (w *world) changeBucket(what, name string, change api.BucketChange) {
	w.await(what, formMax, func() error {
		return w.admin.do(func(ctx context.Context, c *api.Client) error {
			_, err := c.ChangeBucket(ctx, name, change)
			return err
		})
	})
}

// wait lets time pass, in which the service manager and the administrator do their work.
func (w *world) wait(d time.Duration) {
	w.progress.Add(1)
	for end := time.Now().Add(d); time.Now().Before(end); {
		w.progress.Add(1)
		w.challenger.use(time.Until(end))
		must(flow.Sleep(w.ctx, min(time.Until(end), tendEvery)))
		if time.Since(w.tended) < tendEvery {
			continue
		}
		for _, s := range w.servers {
			s.supervise()
		}
		w.admin.tend()
		w.tended = time.Now()
	}
}

// poll asks, less and less often, until a condition has no objection. After the time limit it returns the last one.
func (w *world) poll(limit time.Duration, condition func() error) error {
	for began := time.Now(); ; w.wait(100*time.Millisecond + time.Since(began)/4) {
		w.tries++
		if err := condition(); err == nil || time.Since(began) >= limit || w.failed() {
			return err
		}
	}
}

// await is poll for a condition that must come true.
func (w *world) await(what string, limit time.Duration, condition func() error) {
	if err := w.poll(limit, condition); err != nil && !w.failed() {
		w.ledger.violation(&Violation{Kind: Unhealed, Message: fmt.Sprintf("waited %v until %s: %v", limit, what, err)})
		w.showStall()
	}
}

// showStall logs what the nodes keep trying, and where they wait.
func (w *world) showStall() {
	w.logLevel.Set(slog.LevelDebug)
	must(flow.Sleep(w.ctx, 2*time.Second))
	w.logLevel.Set(usualLogLevel())
	must(pprof.Lookup("goroutine").WriteTo(os.Stderr, 1))
}

func (w *world) failed() bool {
	w.ledger.mu.Lock()
	defer w.ledger.mu.Unlock()
	return w.ledger.mu.report.Failed()
}

func (w *world) say(format string, args ...any) {
	_, _ = fmt.Fprintf(w.Progress, "%s == %s\n", stamp(w.now()), fmt.Sprintf(format, args...))
}

// logger returns the log of one process, which falls silent when that is killed.
func (w *world) logger(alive context.Context, s *server) *slog.Logger {
	return slog.New(slog.NewMultiHandler(w.textHandler(alive, s.name()), markHandler{&nodeState{server: s, alive: alive}}))
}

func (w *world) textHandler(alive context.Context, name string) slog.Handler {
	withoutTime := func(_ []string, a slog.Attr) slog.Attr {
		if a.Key == slog.TimeKey {
			return slog.Attr{}
		}
		return a
	}
	return slog.NewTextHandler(nodeLog{w, alive, name}, &slog.HandlerOptions{Level: &w.logLevel, ReplaceAttr: withoutTime})
}

// markHandler is the slog.Handler that gets the marks and errors of one process.
type markHandler struct{ *nodeState }

func (h markHandler) Enabled(_ context.Context, level slog.Level) bool {
	return (level == invariant.Level || level >= slog.LevelWarn) && h.alive.Err() == nil
}

func (h markHandler) WithAttrs([]slog.Attr) slog.Handler { return h }
func (h markHandler) WithGroup(string) slog.Handler      { return h }

func (h markHandler) Handle(_ context.Context, r slog.Record) error {
	w := h.server.world
	if v, damaged := damagedVolume(r); damaged && !v.Coded() { // a set may be gone by right
		w.checker.observeDamage(h.server, fmt.Sprintf("%s in %s", r.Message, v))
	}
	e, ok := invariant.EventOf(r)
	if !ok {
		return nil
	}
	if e.Step == invariant.RestoreFound {
		w.exposure.noteRestoreReport(h.server.name())
	}
	w.checker.observe(h.nodeState, e)
	return nil
}

// damagedVolume returns the volume of a log record, if that reports lost bytes.
func damagedVolume(r slog.Record) (v ais.VolumeID, damaged bool) {
	switch r.Message {
	case volume.EventDamage.String(), volume.EventMissing.String(), volume.EventCorruptRead.String():
		r.Attrs(func(a slog.Attr) bool {
			v, damaged = a.Value.Any().(ais.VolumeID)
			return !damaged
		})
	}
	return v, damaged
}

type nodeLog struct {
	world *world
	alive context.Context
	name  string
}

// Write does not read the ordering clock, which would then depend on the number of messages.
func (l nodeLog) Write(line []byte) (int, error) {
	if l.alive.Err() != nil {
		return len(line), nil
	}
	_, _ = fmt.Fprintf(l.world.Progress, "%s %s %s", stamp(int64(time.Since(l.world.began))), l.name, line)
	return len(line), nil
}

// must ends a scenario whose own machinery has failed.
func must(err error) {
	if err != nil {
		panic(err)
	}
}
