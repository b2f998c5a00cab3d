package volume

import (
	"sync"
	"sync/atomic"
	"time"
)

const (
	// debtSlack is the garbage of a disk that never counts as debt, and debtBase the least live bytes that debt is measured
	// against. Without them little live data would be vacuumed without pause.
	debtSlack = 16 << 20
	debtBase  = 256 << 20
	// debtStep is the debt at which vacuum becomes urgent. At twice as much writers get only what vacuum frees, so with the
	// default threshold the garbage levels off near 3/7 + 1/10 of the live bytes.
	debtStep = 0.1
)

// debt is how far vacuum is behind on a disk, as a fraction of its live bytes.
type debt float64

// debtOf reaches debtStep when there is as much garbage as if every volume were at the threshold. A threshold below the
// default adds no debt: it makes vacuum begin sooner, and must not slow writers.
func debtOf(dead, live int64, garbage float64) debt {
	garbage = max(garbage, 0.30)
	if garbage >= 1 {
		return 0
	}
	allowed := debtSlack + float64(live)*(garbage/(1-garbage)-debtStep)
	return debt(max(0, float64(dead)-allowed) / float64(max(live, debtBase)))
}

// urgent reports whether vacuum needs more than upkeep's share of the disk.
func (d debt) urgent() bool { return d >= debtStep }

// price returns how many dead bytes vacuum must pass for each byte that clients write.
func (d debt) price() float64 { return min(max(0, float64(d)/debtStep-1), 2) }

const (
	// creditMax bounds how far writers and vacuum may be ahead of each other, in dead bytes.
	creditMax = 16 << 20
	// throttleMax is the longest wait of a writer. It is well below the time after which a replica counts as silent.
	throttleMax = 500 * time.Millisecond
)

// throttle ties the rate of client writes to the progress of vacuum. Writers wait only while vacuum is advancing,
// so one that is idle, stuck or out of space delays nobody. The zero value lets all pass.
type throttle struct {
	written atomic.Bool // set by every charge; vacuum clears it
	priced  atomic.Bool // price > 0, so that most writes skip the lock

	mu      sync.Mutex
	price   float64
	credit  int64
	holding bool
	paid    chan struct{} // closed when the waiting writers may go on; nil if there are none
}

// charge accounts for bytes that clients are about to write, and waits for vacuum if they are ahead of it.
func (t *throttle) charge(bytes int64) {
	if t.written.Store(true); !t.priced.Load() {
		return
	}
	paid := t.owe(bytes)
	if paid == nil {
		return
	}
	timer := time.NewTimer(throttleMax)
	defer timer.Stop()
	select {
	case <-paid:
	case <-timer.C:
		t.lift()
	}
}

func (t *throttle) owe(bytes int64) (paid <-chan struct{}) {
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.credit = max(t.credit-int64(float64(bytes)*t.price), -creditMax); t.credit >= 0 || !t.holding {
		return nil
	}
	if t.paid == nil {
		t.paid = make(chan struct{})
	}
	return t.paid
}

// grant reports dead bytes that vacuum has passed. Writers are held from now until lift.
func (t *throttle) grant(bytes int64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.holding = true
	if t.credit = min(t.credit+bytes, creditMax); t.credit >= 0 {
		t.release()
	}
}

// lift lets writers pass until the next grant. They are still charged.
func (t *throttle) lift() {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.holding = false
	t.release()
}

func (t *throttle) setPrice(price float64) {
	t.mu.Lock()
	defer t.mu.Unlock()
	t.price = price
	if t.priced.Store(price > 0); price == 0 {
		t.credit = 0
		t.release()
	}
}

func (t *throttle) release() {
	if t.paid != nil {
		close(t.paid)
		t.paid = nil
	}
}
