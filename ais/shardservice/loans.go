package shardservice

import (
	"maps"
	"math"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// A disk *lends* space to copies that wait for coding, to garbage in volumes and shards, and to files that are kept for
// a backup. One rule keeps that from causing a 507:
//
//   - Once the copies take more than is otherwise free, the disk is *overdrawn*, and they are coded at once.
//   - While a disk is nearly full, and coding or vacuum is returning more than is left, new writes wait.
//
// For example, a disk has 100 GiB of room, and small objects arrive. At 50 GiB of copies they are coded, into 25 GiB of
// shards with 4+2. That repeats at 37, 28, 21 GiB and so on. Only when less than the margin is left do writers wait for
// a round, and they get 507 when a round would return next to nothing.
//
// A store does not know its copies of a bucket that is new or has a new policy, or after its index is rebuilt. While it
// lists them, all its live bytes count as returning.
//
// No threshold depends on how full a disk is in percent. Those of a main pool (mainpool.go) do, because coding empties it.
// This file decides; admission.go measures, and makes writes wait.

// startPatience is how long writes wait for coding that no job does. It covers the start of one.
const startPatience = 5 * time.Second

// loan is the space of one disk, in bytes.
type loan struct {
	disk            ais.MountpathID
	room            int64 // for clients; negative inside the reserve
	reserve, margin int64
	uncoded         int64
	unlisted        int64 // the most bytes that uncoded may miss
	garbage         int64 // with the kept files
	abandoned       int64 // the part of garbage that refused bodies may have left
	reclaimed       int64 // a rise is progress of vacuum or compaction
	compactable     int64 // the garbage in its shards, as far as owners of sets are about to free it
	codedDeletes    int64 // volume.Loans.CodedDeletes
}

// least is the loan that is not worth a wait or a job.
func (l loan) least() int64 { return l.reserve / 64 }

func (l loan) overdrawn() bool { return l.uncoded > max(l.room+l.garbage, l.least()) }

// short reports whether the disk is so close to nearly full that a single write may get it there.
func (l loan) short() bool { return l.room < l.reserve }

// tight reports whether the disk may be short before it is next measured.
func (l loan) tight() bool { return l.room < 2*l.reserve }

func (n notice) holds(bytes int64) bool { return n.Returning && bytes > n.Limit }

// and returns the notice for the disks of two.
func (n notice) and(other notice) notice {
	switch {
	case !n.Returning:
		return other
	case !other.Returning:
		return n
	}
	return notice{Returning: true, Limit: min(n.Limit, other.Limit), Gain: max(n.Gain, other.Gain)}
}

// lending is a measurement of a node.
type lending struct {
	disks   []loan
	listing work // of the copies that wait for coding; pending only while a disk is tight
	coding  work // pending only while a disk is overdrawn
	running bool // an ec job is
}

// standing is what follows from it.
type standing struct {
	notice
	overdrawn bool // some disk is
	awaitsJob bool // and no job codes its copies yet
	tight     bool // some disk is
}

// lender judges the disks of this node. It is safe for concurrent use.
type lender struct {
	mu       sync.Mutex
	measured time.Time
	last     standing
	listing  progress
	coding   progress
	vacuum   map[ais.MountpathID]progress
	deletes  map[ais.MountpathID]deletes
}

// standing calls measure at most twice in pressurePoll.
func (l *lender) standing(now time.Time, measure func() lending) standing {
	l.mu.Lock()
	defer l.mu.Unlock()
	if now.Sub(l.measured) >= pressurePoll/2 {
		l.last = l.judge(now, measure())
		l.measured = now
	}
	return l.last
}

func (l *lender) judge(now time.Time, m lending) (s standing) {
	listing := l.listing.advances(now, m.listing)
	coding := l.coding.advances(now, m.coding)
	s.awaitsJob = coding && !m.running
	vacuums := map[ais.MountpathID]progress{}
	deleted := map[ais.MountpathID]deletes{}
	for _, d := range m.disks {
		s.overdrawn = s.overdrawn || d.overdrawn()
		s.tight = s.tight || d.tight()
		var returning, abandoned int64
		if coding {
			returning = d.uncoded
		}
		if listing {
			returning = max(returning, d.unlisted)
		}
		deleted[d.disk] = l.deletes[d.disk].with(now, d.codedDeletes)
		garbage := d.garbage + max(d.compactable, deleted[d.disk].garbage())
		vacuum := l.vacuum[d.disk]
		if vacuum.advances(now, work{pending: d.short() && garbage > d.least(), done: d.reclaimed}) {
			returning += garbage
			abandoned = d.abandoned
		}
		vacuums[d.disk] = vacuum
		// Less than is left is not worth a wait, and less than is missing would not end it.
		worthwhile := max(d.room, -d.room, d.least())
		if !d.short() || returning <= worthwhile {
			continue
		}
		n := notice{Returning: true, Limit: d.room - d.margin}
		if returning-abandoned > worthwhile {
			n.Gain = returning - abandoned
		}
		s.notice = s.and(n)
	}
	l.vacuum = vacuums
	l.deletes = deleted
	return s
}

// deletes is a store's count of coded deletes as it was startPatience ago, and each rise since. In that time, the sets
// without live records are freed, and the owners find those that are worth compacting.
type deletes []deleteCount

type deleteCount struct {
	at    time.Time
	bytes int64
}

func (d deletes) with(now time.Time, bytes int64) deletes {
	if len(d) == 0 || bytes > d[len(d)-1].bytes {
		d = append(d, deleteCount{now, bytes})
	}
	for len(d) > 1 && now.Sub(d[1].at) >= startPatience {
		d = d[1:]
	}
	return d
}

// garbage estimates what the deletes leave in the shards of one disk. Each is counted by three stores, and leaves parity too.
func (d deletes) garbage() int64 { return (d[len(d)-1].bytes - d[0].bytes) / 2 }

// noticeLease is how long a notice counts. Its node repeats it much more often.
const noticeLease = 3 * time.Second

// board has the notices of all nodes. It is safe for concurrent use.
type board struct {
	any flow.Rest // until the last lease ends, so that most writes skip the lock

	mu      sync.Mutex
	notices map[ais.NodeID]posted
}

type posted struct {
	notice
	until time.Time
}

// post replaces the notice of a node. One that is withdrawn holds no more writes, but still explains the refusals of
// those that were under way.
func (b *board) post(from ais.NodeID, n notice) {
	b.mu.Lock()
	defer b.mu.Unlock()
	if n.Returning {
		if b.notices == nil {
			b.notices = map[ais.NodeID]posted{}
		}
		b.notices[from] = posted{n, time.Now().Add(noticeLease)}
		b.any.Begin(noticeLease)
	} else if last, ok := b.notices[from]; ok {
		last.Limit = math.MaxInt64
		b.notices[from] = last
	}
}

// read returns the notice for the whole cluster.
func (b *board) read() (all notice) {
	if !b.any.Lasts() {
		return all
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	now := time.Now()
	maps.DeleteFunc(b.notices, func(_ ais.NodeID, p posted) bool { return !now.Before(p.until) })
	for _, p := range b.notices {
		all = all.and(p.notice)
	}
	return all
}
