package shardservice

import (
	"context"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/packing"
	"github.com/ais/ais/xact/ec"
)

// noticeCall gives a node the notice of the caller, and returns its own.
var noticeCall = rpc.Method[notice, notice]{Path: "/coded/notice", Rule: rpc.Rule{Roles: ais.RoleTarget}}

const (
	// noticeRepeat is how often a node repeats its notice, and how long it waits for the replies.
	noticeRepeat  = 500 * time.Millisecond
	noticesAtOnce = 32
	// loansPoll is how often disks with ample room are measured.
	loansPoll = time.Second
	// surveyRepeat is how often the owners of coded sets look for garbage while space is returning.
	surveyRepeat = 2 * time.Second
)

// Admission applies the rule of loans.go to a node. A node with a capacity pool follows the notices of the others, but
// has its own rule for its disks. It implements target.Admission.
type Admission struct {
	s      *Service
	lender lender
	board  board
	saving savingBuckets // only measure uses it, under the lock of lender

	asking sync.Mutex // held while a refused write asks the other nodes
	asked  time.Time  // when that last began
}

// exempt reports whether a write is a part of a delete or discard, or is a copy that a cache can do without.
func (a *Admission) exempt(ctx context.Context, bucket ais.BucketID) bool {
	b, ok := a.s.State.View().BucketByID(bucket)
	return space.PriorityOf(ctx) > space.Client || ok && b.Cached()
}

// Await implements target.Admission.
func (a *Admission) Await(ctx context.Context, bucket *ais.Bucket, size int64) error {
	if !a.notice().Returning {
		return nil
	}
	if coding := a.s.Coding(bucket.ID, size); coding != nil {
		size /= int64(coding.Data)
	}
	return a.await(ctx, bucket.ID, max(size, 0))
}

// await returns nil once a write may take so many bytes of a disk.
func (a *Admission) await(ctx context.Context, bucket ais.BucketID, bytes int64) error {
	if a.exempt(ctx, bucket) {
		return nil
	}
	return a.s.pressure.wait(ctx, errNoRoomYet, func() admission {
		if a.notice().holds(bytes) {
			return held
		}
		return admitted
	})
}

func errNoRoomYet() error {
	return ais.NounErrorf(ais.Unavailable, ais.NounUpload, "a disk is nearly full, and erasure coding or vacuum is still making room: try again")
}

// notice returns that of the cluster. It measures this node only if it is short of space.
func (a *Admission) notice() notice {
	for _, p := range a.s.Disks.Arrangement().Paths {
		if a.lends(p) && p.Space.Room(space.Client) < p.Space.Reserved() {
			a.standing()
			break
		}
	}
	return a.board.read()
}

// Explain implements target.Admission. The refused body may still count among the copies that wait for coding.
func (a *Admission) Explain(ctx context.Context, bucket *ais.Bucket, staged int64, err error) error {
	if !ais.IsKind(err, ais.Exhausted) || ais.NounOf(err) != ais.NounSpace || a.exempt(ctx, bucket.ID) {
		return err
	}
	explained := func() bool { return a.notice().Gain > staged+staged/64 }
	if explained() {
		return errNoRoomYet()
	}
	// The disk may have filled since it was last measured.
	if flow.Sleep(ctx, pressurePoll) == nil {
		a.askOthers(ctx)
	}
	if explained() {
		return errNoRoomYet()
	}
	return err
}

// askOthers returns once notices were exchanged after its call. Concurrent calls share an exchange.
func (a *Admission) askOthers(ctx context.Context) {
	called := time.Now()
	a.asking.Lock()
	defer a.asking.Unlock()
	if !a.asked.IsZero() && called.Sub(a.asked) < pressurePoll/2 {
		return
	}
	a.asked = time.Now()
	a.exchange(ctx, a.standing().notice)
}

// exchange gives the other targets this node's notice, and posts theirs.
func (a *Admission) exchange(ctx context.Context, own notice) {
	view := a.s.State.View()
	if view.Level() < feature.SpaceNotices {
		return
	}
	ctx, cancel := context.WithTimeout(ctx, noticeRepeat)
	defer cancel()
	flow.All(noticesAtOnce, view.Map().Members(), func(_ int, n *cmap.Node) {
		if n.ID == a.s.State.Self() || n.State != cmap.Alive {
			return
		}
		reply, err := noticeCall.Call(ctx, a.s.Network.ByID(), n.ID, own)
		if err == nil { // otherwise it is repeated, or its lease ends
			a.board.post(n.ID, reply)
		}
	})
}

func (a *Admission) serveNotice(_ context.Context, from ais.NodeID, n notice) (notice, error) {
	a.board.post(from, n)
	return a.standing().notice, nil
}

// Overdrawn implements ec.Needs.Overdrawn.
func (a *Admission) Overdrawn() bool { return a.standing().overdrawn }

// Run follows the disks until ctx ends. It hurries the work that returns space, and tells the other nodes of it.
func (a *Admission) Run(ctx context.Context, t *target.Target) error {
	var (
		told       notice
		toldAt     time.Time
		surveyedAt time.Time
	)
	for period := loansPoll; flow.Poll(ctx, period); {
		now := a.standing()
		if now.awaitsJob {
			a.s.Announce()
		}
		if now.Returning {
			for _, store := range t.Stores() {
				store.Loans().Recall()
			}
		}
		if a.board.read().Returning && time.Since(surveyedAt) >= surveyRepeat {
			surveyedAt = time.Now()
			a.s.Survey()
		}
		changed := now.Returning != told.Returning || now.holds(0) != told.holds(0)
		if changed || now.Returning && time.Since(toldAt) >= noticeRepeat {
			told = now.notice
			toldAt = time.Now()
			a.exchange(ctx, told)
		}
		period = loansPoll
		if now.tight || now.awaitsJob {
			period = pressurePoll
		}
	}
	return nil
}

// standing judges the disks of this node, and posts its notice. A node for which others stand in holds up no writes.
func (a *Admission) standing() standing {
	now := a.lender.standing(time.Now(), a.measure)
	if self, ok := a.s.State.View().Map().Node(a.s.State.Self()); !ok || self.State != cmap.Alive {
		now.notice = notice{}
	}
	a.board.post(a.s.State.Self(), now.notice)
	return now
}

// lends reports whether the rule applies to a disk. One that another program has filled has given up its slots.
func (a *Admission) lends(p *mountpath.Path) bool {
	return p.State() == mountpath.Enabled && p.Err() == nil && !a.s.pooled() && a.s.Disks.Shares().Of(p.Filesystem()) > 0
}

func (a *Admission) measure() (m lending) {
	t, err := a.s.Target()
	if err != nil {
		return m
	}
	stores := t.Stores()
	buckets := a.saving.in(a.s.State.View())
	for id, store := range stores {
		p := a.s.Disks.Arrangement().Path(id)
		if p == nil || !a.lends(p) {
			continue
		}
		loans, account := store.Loans(), store.Space()
		d := loan{disk: id, room: account.Room(space.Client), reserve: account.Reserved(), margin: account.Margin()}
		if d.room == 0 {
			d.room = min(0, account.Free()-d.reserve)
		}
		if !account.Withheld() { // or coding and deletes would return nothing
			if d.tight() { // before Uncoded, or a listing that ends in between would count for neither
				var steps int64
				d.unlisted, steps = loans.Unlisted(buckets)
				m.listing.pending = m.listing.pending || d.unlisted > 0
				m.listing.done += steps
			}
			d.uncoded = loans.Uncoded()
			d.codedDeletes = loans.CodedDeletes()
		}
		if d.short() || d.overdrawn() {
			d.garbage, d.abandoned = loans.Garbage()
			d.garbage += loans.Kept()
			// A node owns about as large a part of the sets as it holds of the shards.
			d.compactable = a.s.Compactable() / int64(len(stores))
		}
		coded, reclaimed := loans.Repaid()
		d.reclaimed = reclaimed + a.s.Sets.Counts().Freed
		m.coding.done += coded
		m.disks = append(m.disks, d)
	}
	if slices.ContainsFunc(m.disks, loan.overdrawn) {
		running, recent := codingJobs(a.s.State.View(), a.s.State.Time.Now())
		m.running = running
		m.coding.pending = running || awaitsCoding(t, buckets)
		m.coding.unattended = !running && !recent
	}
	return m
}

// awaitsCoding reports whether an urgent job would find volumes that the last one has not looked at.
func awaitsCoding(t *target.Target, buckets []ais.BucketID) bool {
	return slices.ContainsFunc(buckets, func(bucket ais.BucketID) bool {
		volumes, _ := t.Packer().Packable(bucket, packing.AllClosed)
		return volumes > 0
	})
}

// savingBuckets are the buckets of a view whose code takes less space than their copies.
type savingBuckets struct {
	view *control.View
	ids  []ais.BucketID
}

func (b *savingBuckets) in(view *control.View) []ais.BucketID {
	if view == b.view {
		return b.ids
	}
	*b = savingBuckets{view: view}
	for _, bucket := range view.Buckets() {
		if ec.SavesSpace(view.Policy(bucket)) {
			b.ids = append(b.ids, bucket.ID)
		}
	}
	return b.ids
}

// codingJobs reports whether an ec job is under way, and whether one has just completed.
func codingJobs(view *control.View, now time.Time) (running, recent bool) {
	for _, x := range view.Xactions() {
		if x.Kind != ec.Name {
			continue
		}
		running = running || !x.State.Finished()
		recent = recent || x.State == control.XactionCompleted && now.Sub(time.UnixMilli(x.Ended)).Abs() < startPatience
	}
	return running, recent
}
