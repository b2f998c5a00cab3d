package pacing

import (
	"context"
	"runtime"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/internal/flow"
)

// Limits are the rebalance settings at one moment.
type Limits struct {
	Bandwidth  int64 // bytes a second, or 0 for no limit
	Multiplier int
}

// Budget is what the repairs and moves of one node may use together. It is safe for concurrent use.
type Budget struct {
	limits  func() Limits
	cores   int
	clients delays
	bytes   *Allowance
	visits  atomic.Int64
	resumed atomic.Pointer[time.Time] // when the last pause of Visit ended

	mu     sync.Mutex
	rested time.Time // when the steps so far have had their rest
}

// New returns a Budget that has seen no client.
func New(limits func() Limits) *Budget {
	b := &Budget{limits: limits, cores: runtime.GOMAXPROCS(0)}
	b.bytes = NewAllowance(b.Bandwidth)
	b.resumed.Store(&time.Time{})
	return b
}

// Served notes that a client's operation begins.
func (b *Budget) Served() { b.clients.served() }

// Wrote notes how long it took to make a client's write durable.
func (b *Budget) Wrote(took time.Duration) { b.clients.wrote(took) }

// draws reports whether work is a repair or a move. The budget delays no other, because a client may wait for it.
func draws(ctx context.Context) bool {
	class := disktime.Of(ctx)
	return class != disktime.Client && class != disktime.Upkeep
}

// Bandwidth returns the limit in bytes a second, or 0.
func (b *Budget) Bandwidth() int64 { return b.limits().Bandwidth }

// Spend counts transferred bytes against the bandwidth.
func (b *Budget) Spend(bytes int64) { b.bytes.Spend(bytes) }

// Wait is Allowance.Wait for a repair or a move.
func (b *Budget) Wait(ctx context.Context) error {
	if !draws(ctx) {
		return nil
	}
	return b.bytes.Wait(ctx)
}

// While clients wait, a read has about readItems records, because each costs CPU time. It is never so small that its seek
// would take most of the time.
const (
	readItems    = 64
	readBytesMin = 1 << 20
)

// ReadBytes reduces the size of a read whose records have a mean size. Under a low bandwidth, all reads in flight would
// otherwise overshoot it for seconds.
func (b *Budget) ReadBytes(wanted, itemBytes int) int {
	if b.clients.waiting() {
		wanted = min(wanted, max(readBytesMin, readItems*itemBytes))
	}
	limit := b.Bandwidth()
	if limit <= 0 {
		return wanted
	}
	return int(min(int64(wanted), max(1, limit/64)))
}

// Step is some work that was just done.
type Step struct {
	Began time.Time
	Bytes int64
	Items int // records or slots
}

// The most that a Step is charged. One that takes longer has waited for a disk or for another node.
const (
	byteCostMax = 2 * time.Nanosecond
	itemCostMax = 100 * time.Microsecond
)

// unitsPerMachine is the rebalance.multiplier at which moves may occupy all cores while clients wait.
const unitsPerMachine = 6

// Rest follows a step. While clients wait, it keeps all steps within their share of the cores. The time that a step has
// waited counts as rest, so work that its disks hold back is slowed no further. The caller holds no lock.
func (b *Budget) Rest(ctx context.Context, s Step) {
	if !draws(ctx) || !b.clients.waiting() {
		return
	}
	cores := float64(b.cores*max(1, b.limits().Multiplier)) / unitsPerMachine
	if disktime.Of(ctx) != disktime.Move {
		cores *= 2 // it restores redundancy
	}
	costMax := time.Duration(s.Bytes)*byteCostMax + time.Duration(s.Items)*itemCostMax
	cost := min(time.Since(s.Began), costMax)

	b.mu.Lock()
	if b.rested.Before(s.Began) {
		b.rested = s.Began
	}
	b.rested = b.rested.Add(time.Duration(float64(cost) / cores))
	until := b.rested
	b.mu.Unlock()
	_ = flow.Sleep(ctx, time.Until(until)) // the next step notices the end of ctx
}

const (
	// BatchSlots is how many slots a pass may visit between two pauses.
	BatchSlots = 256
	yieldFor   = 4 * time.Millisecond
	// visitPause adds at most half a second to a pass over all slots, for which a survey may wait.
	visitPause = 1500 * time.Microsecond
	// visitFor lets cheap batches share a pause.
	visitFor = 250 * time.Microsecond
)

// Yield lets waiting clients go before a message or a sync for many slots. Such bookkeeping may have a deadline, so it does
// not queue behind the steps of a copy. The caller holds no lock that clients need.
func (b *Budget) Yield(ctx context.Context) {
	if b.clients.waiting() {
		_ = flow.Sleep(ctx, yieldFor)
	}
}

// Visit is Yield for each slot of a pass in memory. It pauses at most once for each batch.
func (b *Budget) Visit(ctx context.Context) {
	if b.visits.Add(1)%BatchSlots != 0 || !b.clients.waiting() {
		return
	}
	if time.Since(*b.resumed.Load()) >= visitFor {
		_ = flow.Sleep(ctx, visitPause)
		b.resumed.Store(new(time.Now()))
	}
}

const (
	// A disk of 200 MB/s writes syncBytesPerMilli in 5 ms, so it spends a sixth of its time on syncs.
	syncBytesPerMilli = 1 << 20
	syncBytesMin      = 1 << 20
)

// SyncDue reports whether a copy should sync early, because clients' writes wait and would queue behind a larger sync.
// The more a sync costs them, the more bytes share one.
func (b *Budget) SyncDue(unsyncedBytes int64) bool {
	cost, waiting := b.clients.writersWaiting()
	return waiting && unsyncedBytes >= max(syncBytesMin, cost.Milliseconds()*syncBytesPerMilli)
}
