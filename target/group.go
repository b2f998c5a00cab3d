package target

import (
	"cmp"
	"context"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/storage/space"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/target/internal/liveness"
	"github.com/ais/ais/volume"
)

// Patience of a write that is on its way to the group.
const (
	roomPatience  = time.Second             // for the answer whether a replica has room
	writePatience = 15 * time.Second        // then the client is told that the outcome is open
	resendFirst   = 20 * time.Millisecond   // a copy that could not be reached is tried again
	resendLongest = 500 * time.Millisecond  // and again, less and less often
	handOnMost    = 1500 * time.Millisecond // for writes whose slot has a new home
	stuckMax      = 256                     // writes that go on without their clients; one more refuses new ones
)

// write is a stamped entry on its way to the whole group. It is driven by one goroutine at a time.
type write struct {
	t       *Target
	s       *slotState
	tn      *tenure // in which it is counted; guarded by s.mu
	former  *tenure // in which it is also counted while it is handed to a new home; guarded by s.mu
	keys    nameKey
	flight  flightID
	lead    *volume.Store // where it is pending
	pending *volume.Pending
	records []replica.Record // see wire

	acks       chan *ack
	deliveries []delivery
	round      atomic.Int64 // grows with each tenure: answers of earlier ones do not count; -1: it has ended
	m          *cmap.Map    // the last that sameLives has seen; guarded by s.mu
	local      bool         // it is durable in lead
	full       atomic.Bool  // a copy has no room
	resent     bool         // a copy was sent the payload
}

// member is one that must have a write: a node, or further local copies of this one.
type member struct {
	node ais.NodeID
	at   *mount // of a further local copy
}

// delivery is the state of a write at one member.
type delivery struct {
	to     member
	held   bool          // it has the write durably, in this tenure
	sent   bool          // it has not answered yet
	silent time.Time     // since when it owes an answer, over all attempts; zero if it does not. An error is an answer
	short  bool          // it has answered that it is full; it may have stored the write all the same
	wait   time.Duration // after a failure
	again  time.Time     // when that wait ends
}

// at returns the delivery to a member. It is valid until the next call.
func (w *write) at(to member) *delivery {
	i := slices.IndexFunc(w.deliveries, func(d delivery) bool { return d.to == to })
	if i < 0 {
		i, w.deliveries = len(w.deliveries), append(w.deliveries, delivery{to: to})
	}
	return &w.deliveries[i]
}

type ack struct {
	from  member
	round int64
	err   error
}

// stamping counts a write about to be stamped in its slot: this target must be the home and may serve. If the slot has
// moved to another mountpath, nothing is counted: the name is to be latched there. A body that lies on the old one already
// is lost with it.
func (t *Target) stamping(ctx context.Context, o *operation) (moved bool, err error) {
	s, expired := o.s, t.opt.Lease() // before the lock: it may wait for a renewal
	s.mu.Lock()
	defer s.mu.Unlock()
	for s.shift != nil {
		shift := s.shift
		s.mu.Unlock()
		flow.Wait(ctx, shift)
		s.mu.Lock()
		if ctx.Err() != nil {
			return false, ais.Errorf(ais.Canceled, "slot %d is moving to another mountpath: %w", s.slot, ctx.Err())
		}
	}
	t.refresh(s)
	if err := t.mayWrite(s, o.bucket, expired); err != nil {
		return false, err
	}
	if moved, err = t.moved(o); moved && o.staged {
		return false, ais.Errorf(ais.Unavailable, "the mountpath of slot %d failed while it held the request body", s.slot)
	}
	if moved || err != nil {
		return moved, err
	}
	o.tn = s.tenure(t.opt.copiesAt(o.bucket.ID, s.m.Version()))
	o.tn.ops++
	o.flight = t.flights.begin(o.bucket.ID, t.clock)
	return false, nil
}

// mayWrite says why this target may not order writes of a slot now. s.mu is held, and the slot fresh.
func (t *Target) mayWrite(s *slotState, b *ais.Bucket, expired error) error {
	if err := t.beginning(); err != nil {
		return ais.Errorf(ais.StaleMap, "%w", err)
	}
	if home := s.home(); home != t.opt.Self {
		return ais.Errorf(ais.StaleMap, "the home of slot %d is node %s", s.slot, home)
	}
	if !s.ready {
		return ais.Errorf(ais.StaleMap, "slot %d is being taken over", s.slot) // nothing was done: it may be asked again
	}
	if expired != nil {
		return ais.Errorf(ais.StaleMap, "%w", expired) // the next home can take the body
	}
	copies := t.opt.Copies(b.ID)
	tn := s.tenure(copies)
	have := len(tn.standing().Group()) - 1 + len(t.disks.Replicas(s.slot, copies))
	if want := minCopies(b, copies); have < want && have < min(copies, len(s.m.Members())) {
		return ais.Errorf(ais.Unavailable, "slot %d has %d reachable replicas, but bucket %s requires %d for a write", s.slot, have, b.Name, want)
	}
	return nil
}

// minCopies is how many copies must be there for a write.
func minCopies(b *ais.Bucket, copies int) int {
	if b.MinCopies > 0 {
		return min(b.MinCopies, copies)
	}
	if copies <= 2 {
		return 1
	}
	return copies - 1
}

func (s *slotState) home() ais.NodeID {
	if g := s.ranks[len(s.ranks)-1].Nodes; len(g) > 0 {
		return g[0]
	}
	return 0
}

// drop ends an operation that has stamped nothing.
func (t *Target) drop(o *operation) {
	o.s.mu.Lock()
	defer o.s.mu.Unlock()
	o.s.leave(o.tn)
	t.flights.end(o.flight)
}

// commit brings a stamped entry to the whole group and makes it visible. When it returns nil the entry is
// acknowledged, but for the lease, which the caller looks at. After an error the outcome is open: the entry will
// be on the whole group, or nobody has it, or it was replaced by a newer one.
//
// The latch of the name is the caller's meanwhile. That the client goes away ends nothing.
//
// taken is called once the entry names its payload for good. Before that nothing was done, and the error is of kind
// Exhausted or StaleMap: another may have become the home since the entry was stamped, and nobody stamps under a map of which it is
// not. Afterwards it is of neither kind.
func (t *Target) commit(ctx context.Context, o *operation, lead *volume.Store, p *volume.Pending, taken func()) error {
	w := &write{t: t, s: o.s, tn: o.tn, flight: o.flight, keys: nameKey{o.bucket.ID, o.name}, lead: lead, pending: p}
	if err := w.enlist(ctx); err != nil {
		p.Abandon()
		t.drop(o)
		return err
	}
	if lead.Space().Room(space.Client) > 0 { // a full disk may refuse the entry, and then no replica must have it
		w.send()
	}
	err := p.Write()
	if len(w.deliveries) == 0 && volume.IsUnwritten(err) {
		w.s.mu.Lock()
		defer w.s.mu.Unlock()
		w.forget()
		return err
	}
	if taken(); err != nil {
		// Whether it will come to light here is not known; copies may have it.
		t.abandon(w)
		return outcomeUnknown(err)
	}
	w.local = true
	done, err := w.drivePatiently(context.WithoutCancel(ctx))
	if err = outcomeUnknown(err); done {
		return err
	}
	w.wire() // the caller may reuse the payload from here on
	select {
	case t.stuck <- w:
	default:
		t.opt.Logger.Warn("too many writes are waiting for unresponsive replicas", "slot", w.s.slot)
		w.giveIn()
	}
	return err
}

// outcomeUnknown replaces the kinds that would say that nothing was done.
func outcomeUnknown(err error) error {
	if ais.IsKind(err, ais.StaleMap) || ais.IsKind(err, ais.Exhausted) {
		return ais.Errorf(ais.Unavailable, "write outcome unknown: %w", err)
	}
	return err
}

// wire returns the records as they are sent. They are a copy of the payload, which a sole replica never needs.
func (w *write) wire() []replica.Record {
	if w.records == nil {
		for _, r := range w.pending.Records() {
			w.records = append(w.records, r)
		}
	}
	return w.records
}

// enlist has the slot know of a write that was stamped, if this target is the home still and the replicas have room.
func (w *write) enlist(ctx context.Context) error {
	if err := w.checkRoom(ctx); err != nil {
		return err
	}
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	stamp, m := w.pending.Modified(), w.s.m
	stamped := replica.MomentOf(ais.Generation(stamp.Generation()), ais.MapVersion(stamp.MapVersion()))
	if home := w.s.home(); home != w.t.opt.Self || !w.s.ready || stamped > replica.MomentOf(m.Generation(), m.Version()) {
		return ais.Errorf(ais.StaleMap, "slot %d moved during the request", w.s.slot)
	}
	if w.tn.copies() != w.t.opt.copiesAt(w.keys.bucket, m.Version()) {
		return ais.Errorf(ais.StaleMap, "the copy count of the bucket has changed")
	}
	w.s.writes = append(w.s.writes, w)
	w.sameLives()
	return nil
}

// checkRoom asks the replicas that were full lately.
func (w *write) checkRoom(ctx context.Context) (err error) {
	if w.t.full.Trusted() {
		return nil
	}
	ctx, cancel := context.WithTimeout(space.Raise(ctx, w.pending.Priority()), roomPatience)
	defer cancel()
	w.s.mu.Lock()
	all := w.members()
	w.s.mu.Unlock()
	for _, to := range all {
		err = cmp.Or(err, w.t.full.Check(to.node, w.pending.Priority(), func() error {
			return w.t.giveExtent(ctx, w.s.slot, w.tn, to, &replica.Extent{Write: w.t.clock.Write(), Last: true})
		}))
	}
	return err
}

// sameLives reports whether the members of the group are the processes that they were, and notes them. s.mu is held,
// and the slot fresh.
func (w *write) sameLives() bool {
	before := w.m
	w.m = w.s.m
	return before == nil || before == w.m || !slices.ContainsFunc(w.tn.standing().Group(), func(id ais.NodeID) bool {
		was, known := before.Node(id)
		now, ok := w.m.Node(id)
		return known && ok && was.Epoch != now.Epoch
	})
}

// abandon ends a write whose fate here is not known, and has the slot taken over anew.
func (t *Target) abandon(w *write) {
	w.s.mu.Lock()
	t.unready(w.s)
	w.forget()
	w.s.mu.Unlock()
	t.news.tell()
}

// forget ends the operation. s.mu is held.
func (w *write) forget() {
	w.round.Store(-1)
	w.t.flights.end(w.flight)
	w.s.writes = slices.DeleteFunc(w.s.writes, func(x *write) bool { return x == w })
	w.s.leave(w.tn)
	if w.former != nil {
		w.s.leave(w.former)
	}
}

// members are those that must have the write, beside the lead store. s.mu is held.
func (w *write) members() (all []member) {
	for _, id := range w.tn.standing().Group() {
		if id != w.t.opt.Self {
			all = append(all, member{node: id})
		}
	}
	if w.tn.standing().Has(w.t.opt.Self) {
		for _, mount := range w.t.disks.Writers(w.s.slot, w.tn.copies()) {
			if mount.Store() != w.lead {
				all = append(all, member{at: mount})
			}
		}
	}
	return all
}

// send sends the write to all who lack it. It reports who must have it.
func (w *write) send() (all []member) {
	w.s.mu.Lock()
	if all = w.members(); !slices.ContainsFunc(all, func(m member) bool { d := w.at(m); return !d.held && !d.sent }) {
		w.s.mu.Unlock()
		return all
	}
	msg := replica.Write{Slot: w.s.slot, Copies: uint8(w.tn.copies()), Epoch: w.t.epochFor(w.tn.standing(), w.keys.bucket), Incarnation: w.t.clock.Epoch(),
		Stable: w.t.stableAtHome(w.lead, w.s.slot, w.tn.copies())}
	w.s.mu.Unlock()
	msg.Records = w.wire()
	if w.acks == nil {
		w.acks = make(chan *ack, 4*(ais.CopiesMax+1))
	}
	now := time.Now()
	for _, to := range all {
		d := w.at(to)
		if d.held || d.sent || d.again.After(now) {
			continue
		}
		d.sent = true
		if d.silent.IsZero() {
			d.silent = now
		}
		round := w.round.Load()
		done := func(err error) {
			if w.round.Load() == round { // else nobody may take it
				w.acks <- &ack{to, round, err}
			}
		}
		if to.at != nil {
			adoptAt(to.at, w.records, volume.AdoptOptions{Copies: msg.Copies, Overdraw: true}, done)
			continue
		}
		w.t.opt.Peers.Write(to.node, &msg, done)
	}
	return all
}

// drive goes on until the write is on the whole group (done, nil), is out of this target's hands (done, an
// error), or ctx ends (not done, an error).
func (w *write) drive(ctx context.Context) (done bool, err error) {
	check := time.NewTicker(liveness.Interval)
	defer check.Stop()
	for {
		changed := w.t.news.next()
		home := w.follow()
		if !home {
			return true, w.handOn(ctx)
		}
		all := w.send()
		if w.complete(all) {
			return true, w.release()
		}
		var retry <-chan time.Time
		if d, ok := w.nextTry(); ok {
			retry = time.After(d)
		}
		select {
		case a := <-w.acks:
			if err := w.answered(ctx, a); err != nil {
				return false, err
			}
		case <-changed:
		case <-retry:
		case <-check.C:
			w.noteSilent(all)
		case <-ctx.Done():
			w.noteSilent(all) // the turns of runStuck end before the first tick
			return false, ais.Errorf(ais.Unavailable, "a replica of slot %d did not respond; write outcome unknown", w.s.slot)
		}
	}
}

// noteSilent has the nodes checked that owe an answer.
func (w *write) noteSilent(all []member) {
	for _, to := range all {
		if since := w.at(to).silent; to.node != 0 && !since.IsZero() {
			w.t.liveness.Waiting(to.node, since)
		}
	}
}

// ping asks a question that a target of any release answers from memory.
func (t *Target) ping(ctx context.Context, id ais.NodeID) error {
	_, err := t.opt.Peers.Seal(ctx, id, &replica.Seal{Map: 1})
	return err
}

// follow moves the write into the newest tenure of its slot. It reports whether this target still is the home.
func (w *write) follow() bool {
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	home := w.s.home()
	now := w.s.tenure(w.tn.copies())
	moved := now != w.tn
	if moved {
		now.ops++
		if home == w.t.opt.Self {
			w.s.leave(w.tn)
		} else {
			// The seal must wait for the handoff. Until it ends the record is in no index here, so
			// the new home would take over and backfill without it.
			w.former = w.tn
		}
		w.tn = now
	}
	if !w.sameLives() || moved {
		// What a copy had under an older map, or in an earlier life, it may have lost, or dropped, since.
		w.round.Add(1)
		for i, d := range w.deliveries {
			w.deliveries[i] = delivery{to: d.to, short: d.short}
		}
	}
	return home == w.t.opt.Self && w.s.ready
}

// complete ends the write if all have it, in the tenure in which it is counted.
func (w *write) complete(all []member) bool {
	if !w.local || slices.ContainsFunc(all, func(m member) bool { return !w.at(m).held }) {
		return false
	}
	w.t.lock(w.s)
	defer w.s.mu.Unlock()
	if w.s.home() != w.t.opt.Self || !w.s.ready || w.s.tenure(w.tn.copies()) != w.tn || w.s.m != w.m {
		return false // there is a newer map: all is looked at again
	}
	w.tn.open = w.tn.open || w.t.mayTakeOver(w.tn.standing())
	return w.tn.open
}

// release makes the write visible and ends it.
func (w *write) release() error {
	err := w.pending.Release()
	w.s.mu.Lock()
	w.forget()
	w.s.mu.Unlock()
	w.t.steady.moved(w.s.slot, w.tn.copies())
	return err
}

// giveIn ends a write that is out of this target's hands: the entry stays here above what is stable, and
// whoever is or becomes the home puts it on the whole group before anybody sees it.
func (w *write) giveIn() {
	w.s.mu.Lock()
	w.t.unready(w.s)
	w.s.mu.Unlock()
	if err := w.pending.Release(); err != nil {
		w.t.opt.Logger.Debug("cannot index an unfinished write", "slot", w.s.slot, "err", err)
	}
	w.s.mu.Lock()
	w.forget()
	w.s.mu.Unlock()
	w.t.news.tell()
}

// answered takes the answer of a copy. An error is for the client.
func (w *write) answered(ctx context.Context, a *ack) error {
	if a.round != w.round.Load() {
		return nil
	}
	d := w.at(a.from)
	d.sent = false
	if ais.NounOf(a.err) != ais.NounNode {
		d.silent = time.Time{}
		w.t.liveness.Answered(a.from.node)
	}
	if a.err == nil {
		d.held = true
		return nil
	}
	if ais.IsKind(a.err, ais.Precondition) && ais.NounOf(a.err) == ais.NounPayload {
		err := w.t.givePayload(ctx, w.s.slot, w.tn, a.from, w.lead, w.records)
		if err == nil {
			w.resent = true
			return nil // and it is sent again
		}
		if ais.IsKind(err, ais.Exhausted) {
			a.err = err
		}
	}
	d.wait = min(max(2*d.wait, resendFirst), resendLongest)
	d.again = time.Now().Add(d.wait)
	if ais.IsKind(a.err, ais.Exhausted) {
		if w.t.full.Refused(a.from.node, w.pending.Priority(), d.short); !d.short {
			d.short = true
		} else if !w.full.Swap(true) && w.pending.Priority() != space.System { // a delete needs little room, and waits for it
			return a.err
		}
	}
	return nil
}

// nextTry is how long it is until a copy that failed is tried again.
func (w *write) nextTry() (d time.Duration, ok bool) {
	now := time.Now()
	for _, x := range w.deliveries {
		if left := max(x.again.Sub(now), time.Millisecond); x.again.After(now) && (!ok || left < d) {
			d, ok = left, true
		}
	}
	return d, ok
}

// deliver sends one write and waits for the answer. A full replica confirms it the second time.
func (t *Target) deliver(ctx context.Context, to ais.NodeID, w *replica.Write) error {
	done := make(chan error, 1)
	for again := false; ; again = true {
		t.opt.Peers.Write(to, w, func(err error) { done <- err })
		select {
		case err := <-done:
			if again || !ais.IsKind(err, ais.Exhausted) {
				return err
			}
		case <-ctx.Done():
			return ais.Errorf(ais.Unavailable, "node %s does not answer: %w", to, ctx.Err())
		}
	}
}

// adoptAt has a further local copy take records.
func adoptAt(m *mount, records []replica.Record, o volume.AdoptOptions, done func(error)) {
	st, err := m.Serving()
	if err != nil {
		done(err)
		return
	}
	st.Adopt(plain(records), o, done)
}

func plain(records []replica.Record) [][]byte {
	b := make([][]byte, len(records))
	for i, r := range records {
		b[i] = r
	}
	return b
}

func (t *Target) giveExtent(ctx context.Context, slot ais.Slot, tn *tenure, to member, x *replica.Extent) error {
	if to.at != nil {
		st, err := to.at.Serving()
		if err != nil {
			return err
		}
		return storeExtent(ctx, st, x)
	}
	if x.Slot, x.Copies, x.Epoch = slot, uint8(tn.copies()), tn.first; space.PriorityOf(ctx) >= space.Reclaim {
		x.Epoch = replica.EpochOwed
	}
	return t.opt.Peers.Extent(ctx, to.node, x)
}

// runStuck goes on with writes whose clients have been told that the outcome is open.
func (t *Target) runStuck(ctx context.Context) {
	var all []*write
	for ctx.Err() == nil {
		if len(all) == 0 {
			select {
			case w := <-t.stuck:
				all = append(all, w)
			case <-ctx.Done():
				continue
			}
		}
		rest := all[:0]
		for _, w := range all {
			turn, cancel := context.WithTimeout(ctx, resendLongest/time.Duration(len(all)))
			done, _ := w.drive(turn)
			cancel()
			if !done {
				rest = append(rest, w)
			}
		}
		all = rest
	more:
		for len(all) < stuckMax {
			select {
			case w := <-t.stuck:
				all = append(all, w)
			default:
				break more
			}
		}
	}
	for _, w := range all {
		w.giveIn() // the copies have it, or do not: whoever takes over finds out
	}
}
