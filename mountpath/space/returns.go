package space

import (
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// Vacuum copies the live records of a file because removing it then frees more than the copy took. Under a snapshot
// of btrfs or ZFS the removal frees nothing, so vacuum would fill the disk. The account therefore notes the size of
// each removed file as *owed*, and every rise of the free space pays for some of that. Copying stops while more than
// the *allowance* is owed: a quarter of the clients' room, or one volume. The compaction of coded sets follows the same rule.
//
// The allowance lets vacuum go on where space returns late, as with a commit of btrfs or with snapshots that expire
// every night. Writes hide a part of a rise, so a rise pays double. If they have hidden too much, a *probe* of one
// volume finds that out.
//
// For example, a disk has 100 GiB of room and a snapshot. Vacuum rewrites 23 half-dead volumes of 1 GiB, and stops
// with 88 GiB of room. The deletion of the snapshot frees 23 GiB, and vacuum goes on.

const (
	// returnPatience is how long the space of a removed file may take to return. btrfs commits every 30 seconds.
	returnPatience = 45 * time.Second
	// firstProbe is the pause before a probe. It doubles with each that frees nothing.
	firstProbe = 5 * time.Minute
	// stepMax is the size of a volume on a large disk.
	stepMax = 1 << 30
)

// returns follows whether the space of removed files comes back.
type returns struct {
	owed atomic.Int64 // changes under mu

	last    atomic.Int64 // the size of the last removal
	awaited flow.Rest    // until returnPatience after it

	mu      sync.Mutex
	since   time.Time // when space last returned, or the allowance was not used up
	probeAt time.Time
	pause   time.Duration // before probeAt
	asked   bool          // see Probe
}

func (r *returns) restart() {
	r.since = time.Now()
	r.pause = firstProbe
	r.probeAt = r.since.Add(r.pause)
	r.asked = false
}

func (a *Account) step() int64 { return min(a.Total()/64, stepMax) }

func (a *Account) allowance() int64 { return max(a.Room(Client)/4, a.step()) }

// Owed returns the bytes of removed files that have not shown as free yet. It is bounded, so that one volume whose
// space does return lets vacuum go on.
func (a *Account) Owed() int64 { return min(a.returns.owed.Load(), a.allowance()+a.step()) }

func (a *Account) owesTooMuch() bool { return a.returns.owed.Load() > a.allowance() }

// Expect must precede the removal or truncation of so many bytes of a volume or shard.
func (a *Account) Expect(bytes int64) {
	_ = a.Refresh() // or earlier writes would hide the rise; the next Reserve meets an error again
	r := &a.returns
	r.mu.Lock()
	defer r.mu.Unlock()
	if !a.owesTooMuch() {
		r.restart()
	}
	r.owed.Add(bytes)
	r.last.Store(bytes)
	r.awaited.Begin(returnPatience)
}

// noteRise is told by how much the free space has changed. Probes and logs keep changing it a little.
func (a *Account) noteRise(bytes int64) {
	r := &a.returns
	owed := r.owed.Load()
	if owed == 0 {
		return
	}
	noise := min(owed/8, a.piece())
	if r.awaited.Lasts() { // or many small shards would only ever add to the debt
		noise = min(noise, r.last.Load()/8)
	}
	if bytes <= noise {
		return
	}
	r.mu.Lock()
	defer r.mu.Unlock()
	r.owed.Store(max(0, a.Owed()-2*bytes))
	r.restart()
}

// MayCopy reports whether vacuum may begin to copy the live records of a volume.
func (a *Account) MayCopy() bool {
	a.returns.mu.Lock()
	defer a.returns.mu.Unlock()
	return !a.owesTooMuch() || a.probeDue()
}

// BeginCopy is MayCopy for a vacuum that then begins.
func (a *Account) BeginCopy() bool {
	r := &a.returns
	r.mu.Lock()
	defer r.mu.Unlock()
	if !a.owesTooMuch() {
		return true
	}
	if !a.probeDue() {
		return false
	}
	r.asked = false
	r.pause *= 2
	r.probeAt = time.Now().Add(r.pause)
	return true
}

// ErrWithheld is the error of work that MayCopy or BeginCopy has refused.
func ErrWithheld() error {
	return ais.NounErrorf(ais.Exhausted, ais.NounSpace, "the space of removed files has not come back: a snapshot of the filesystem may hold it")
}

// probeDue leaves half of the reserve to deletes and to the filesystem's other users.
func (a *Account) probeDue() bool {
	return a.returns.asked || !time.Now().Before(a.returns.probeAt) && a.Free() > a.Reserved()/2+a.step()
}

// Probe lets vacuum copy one more volume, because an operator has asked for it.
func (a *Account) Probe() {
	a.returns.mu.Lock()
	defer a.returns.mu.Unlock()
	a.returns.asked = a.owesTooMuch()
}

// Withheld reports whether the filesystem keeps the space of removed files for longer than a delay explains.
func (a *Account) Withheld() bool {
	a.returns.mu.Lock()
	defer a.returns.mu.Unlock()
	return a.owesTooMuch() && time.Since(a.returns.since) > returnPatience
}
