package space

import (
	"fmt"
	"sync"
	"sync/atomic"

	"github.com/ais/ais/internal/disk"
)

// Priority orders the writers of a disk. A higher one may use space that a lower one has to leave free.
type Priority uint8

const (
	Client  Priority = iota // new data
	Restore                 // data that the cluster already has: backfill, resilver, repair, shards, conversion
	Reclaim                 // work that frees more than it takes: vacuum, compaction
	System                  // deletes, system records and the index; never refused
)

const (
	refreshBytes = 16 << 20 // written between two questions to the filesystem, at most 1/256 of it
)

// floor returns the bytes that a priority below System leaves free.
func floor(p Priority, reserve, ballast, debt int64) int64 {
	least := min(ballast/4, reserve/2) + debt
	switch p {
	case Client:
		return max(least, reserve)
	case Restore:
		return max(least, reserve/4*3)
	}
	return least
}

// filesystem is what the accounts of one filesystem share.
type filesystem struct {
	held  atomic.Int64 // bytes reserved and not yet written
	spent atomic.Int64 // bytes of all reservations that have ended; only grows
}

// Accounts makes the accounts of one process. The zero value is ready, and safe for concurrent use.
type Accounts struct {
	mu  sync.Mutex
	all map[string]*filesystem
}

// Open returns an account for dir, which is on the filesystem id (disk.Filesystem.ID). It does no I/O.
func (l *Accounts) Open(fsys disk.FS, dir, id string) *Account {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.all == nil {
		l.all = map[string]*filesystem{}
	}
	if l.all[id] == nil {
		l.all[id] = &filesystem{}
	}
	return &Account{fs: fsys, dir: dir, shared: l.all[id]}
}

// Account is the free space of the filesystem under one directory. It is safe for concurrent use.
type Account struct {
	fs     disk.FS
	dir    string
	shared *filesystem
	rule   atomic.Pointer[func(total int64) int64]

	// As of the last Refresh. base is the free bytes plus shared.spent, so that one load gives a consistent pair.
	total, reserve, base, spentThen atomic.Int64

	// reported is the free bytes by the filesystem. Of them, unusable were left when it last refused a write: a quota or
	// the lack of inodes does not show in its figures. Each Tend finds out again.
	reported, unusable atomic.Int64

	repairing atomic.Bool // see SetRepairing
	finishing atomic.Bool // see SetRest

	ballast    ballast
	spares     atomic.Int64 // see Spares.Left
	spareBytes atomic.Int64 // the size with which this process has preallocated all spares
	// sparesSettled is what Spares.Tend last found, if it had nothing to change.
	sparesSettled survey
	debt          debt
	refusals      refusals
	leftovers     leftovers
	returns       returns
}

// New returns an account that shares its filesystem with no other.
func New(fsys disk.FS, dir string) *Account { return new(Accounts).Open(fsys, dir, "") }

// SetReserve sets the rule for the bytes that clients leave free of a filesystem. Without one the reserve is 0.
func (a *Account) SetReserve(rule func(total int64) int64) {
	a.rule.Store(&rule)
	a.reserve.Store(rule(a.Total()))
}

// Refresh asks the filesystem. Call it after freeing space, so that Room and Free show it.
func (a *Account) Refresh() error {
	spent := a.shared.spent.Load() // first: what is written meanwhile counts twice, rather than not at all
	u, err := a.fs.Usage(a.dir)
	if err != nil {
		return fmt.Errorf("usage: %w", err)
	}
	a.total.Store(u.Total)
	if rule := a.rule.Load(); rule != nil {
		a.reserve.Store((*rule)(u.Total))
	}
	rise := u.Free - a.reported.Swap(u.Free)
	a.base.Store(max(0, u.Free-a.unusable.Load()) + a.ballastBytes() + spent)
	a.spentThen.Store(spent)
	a.noteRise(rise)
	return nil
}

// refused notes that the filesystem has refused a write for lack of space, whatever it reports as free.
func (a *Account) refused() {
	if a.ballast.tended.Load() && a.Refresh() == nil && a.reported.Load() >= fullBelow {
		a.unusable.Store(a.reported.Load())
		_ = a.Refresh() // the next Reserve meets an error again
	}
}

// Total is the size of the filesystem in bytes; 0 before the first Refresh or Reserve.
func (a *Account) Total() int64 { return a.total.Load() }

// Free is the bytes that are not written, including those of reservations and of the ballast.
func (a *Account) Free() int64 { return max(0, a.base.Load()-a.shared.spent.Load()) }

// Reserved is the bytes that clients leave free.
func (a *Account) Reserved() int64 { return a.reserve.Load() }

// Margin is the room for clients below which a disk is nearly full. New writes then wait for space that is about to
// return, and leave the margin to those that are under way.
func (a *Account) Margin() int64 { return a.Reserved() / 4 }

// NearlyFull reports whether clients have no more than the Margin.
func (a *Account) NearlyFull() bool { return a.Room(Client) <= a.Margin() }

// Spent reports whether next to nothing but the ballast is left.
func (a *Account) Spent() bool {
	return a.Free()-a.ballastBytes() < min(a.Total()/256, a.Reserved()/8)
}

// Room is the most bytes that a priority could reserve, by the last Refresh and the reservations since.
func (a *Account) Room(p Priority) int64 { return a.room(p, a.shared.held.Load()) }

// TakesLocations reports whether a backfill without room for data may still store where erasure-coded records are,
// which lets their sets be compacted. It leaves a quarter of the reserve for that.
func (a *Account) TakesLocations() bool { return a.Room(Reclaim) > a.Reserved()/4 }

func (a *Account) room(p Priority, held int64) int64 {
	if p == Restore && a.repairing.Load() {
		return a.room(Client, held+a.Headroom())
	}
	if p != System {
		held += floor(p, a.Reserved(), a.ballastWanted(), a.debtBytes())
	}
	return max(0, a.Free()-held)
}

// Reserve sets bytes aside for the work that who names, such as "vacuum of volume 12". If they do not fit, the error is
// of kind Exhausted and wraps a *Shortage. Any other error is that of the disk. While there is room, Reserve neither
// allocates nor locks.
func (a *Account) Reserve(p Priority, bytes int64, who string) (Reservation, error) {
	if p == System {
		a.shared.held.Add(bytes)
		return Reservation{a.shared, bytes}, nil
	}
	if stale := a.shared.spent.Load()-a.spentThen.Load() > min(refreshBytes, a.Total()/256); stale || !a.hold(p, bytes) {
		if err := a.Refresh(); err != nil {
			return Reservation{}, err
		}
		if !a.hold(p, bytes) {
			return Reservation{}, a.refuse(p, bytes, who)
		}
	}
	for p == Reclaim && a.Free()-a.shared.held.Load() < a.ballastBytes() && a.Relieve() {
	}
	a.refusals.granted(p, bytes, who)
	return Reservation{a.shared, bytes}, nil
}

func (a *Account) hold(p Priority, bytes int64) bool {
	for {
		held := a.shared.held.Load()
		if a.room(p, held) < bytes {
			return false
		}
		if a.shared.held.CompareAndSwap(held, held+bytes) {
			return true
		}
	}
}

// Refuses returns the error of Reserve if a priority has no room at all.
func (a *Account) Refuses(p Priority, who string) error {
	r, err := a.Reserve(p, 1, who)
	r.Release()
	return err
}

// Reservation is space that is set aside. It must not be copied once in use, and is for one goroutine at a time.
// The zero value holds nothing.
type Reservation struct {
	of    *filesystem
	bytes int64
}

// Written reports that so many of the bytes are now written or preallocated.
func (r *Reservation) Written(bytes int64) {
	if bytes = min(bytes, r.bytes); bytes > 0 {
		r.bytes -= bytes
		r.of.spent.Add(bytes)
		r.of.held.Add(-bytes)
	}
}

// Return gives back so many of the bytes, which will not be written.
func (r *Reservation) Return(bytes int64) {
	bytes = min(bytes, r.bytes)
	if bytes > 0 {
		r.bytes -= bytes
		r.of.held.Add(-bytes)
	}
}

// Release ends the reservation, whether its bytes were written or not: the next Refresh finds out. It may be repeated.
func (r *Reservation) Release() { r.Written(r.bytes) }
