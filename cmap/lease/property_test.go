package lease

import (
	"fmt"
	"testing"
	"time"

	"pgregory.net/rapid"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// clock is that of one machine: true time, at another rate, from another start. Two of them differ by 2 %
// at most.
type clock struct {
	rate  int64 // in thousandths
	start ais.Instant
}

func (c clock) at(now ais.Instant) ais.Instant { return c.start + now/1000*ais.Instant(c.rate) }

// trueAt is the true time at which the clock shows an instant, rounded down if early, up if not.
func (c clock) trueAt(shown ais.Instant, early bool) ais.Instant {
	d, rate := (shown-c.start)*1000, ais.Instant(c.rate)
	if early {
		return d / rate
	}
	return (d + rate - 1) / rate
}

// primary is a machine that is, or was, primary.
type primary struct {
	clock   clock
	grantor *Grantor
	acked   []ackedRound // confirmed by a quorum, not yet acted on: it may be paused there for any time
	begun   uint64       // the round whose question is on its way to a quorum; 0: none
}

type ackedRound struct {
	round uint64
	life  time.Duration // configured when the quorum answered
}

// leaseWorld is one node and a row of primaries, with a network that loses, doubles, delays and reorders.
// Each part may stand still for any time, since whoever is not chosen to act does nothing.
type leaseWorld struct {
	now      ais.Instant // true time
	m        *cmap.Map
	life     time.Duration
	lives    [3]Lives // of the three machines that take turns as primary
	clocks   [3]clock
	primary  []*primary // the newest last
	holder   *Holder
	clock    clock // of the holder
	epoch    ais.Epoch
	renewals []Renewal
	grants   []Grant
	returned []ais.Epoch // goodbyes on their way
	held     int         // checks made while the holder had a lease
	out      int         // checks made while the primary knew that it was out
}

func newLeaseWorld(t *rapid.T) *leaseWorld {
	rate := rapid.Int64Range(990, 1009)
	w := &leaseWorld{now: ais.Instant(time.Hour), life: life, epoch: 1}
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Seat: 1, Epoch: 1, Weight: 1, Roles: ais.RoleTarget})
	if err != nil {
		t.Fatal(err)
	}
	w.m = m
	for i := range w.clocks {
		w.clocks[i] = clock{rate: rate.Draw(t, "rate"), start: ais.Instant(i) * 1e15}
		w.lives[i] = NewLives(w.clocks[i].at(0), life, life)
	}
	w.clock = clock{rate: rate.Draw(t, "rate of the holder"), start: 7e15}
	w.holder = NewHolder(1, 1, 1, 0)
	w.elect()
	return w
}

func (w *leaseWorld) newest() *primary { return w.primary[len(w.primary)-1] }

// any is the newest primary, most often, or one that does not know yet that it was replaced.
func (w *leaseWorld) any(t *rapid.T) *primary {
	return w.primary[max(0, len(w.primary)-1-rapid.SampledFrom([]int{0, 0, 0, 1, 2}).Draw(t, "primary"))]
}

// elect makes another machine primary: no round of the one before can be answered by a quorum any more.
func (w *leaseWorld) elect() {
	if len(w.primary) > 0 {
		w.newest().begun = 0
	}
	i := len(w.primary) % len(w.clocks)
	p := &primary{clock: w.clocks[i]}
	at := p.clock.at(w.now)
	p.grantor = NewGrantor(at, 1, ais.Term(len(w.primary)+1), w.lives[i].Longest(at))
	w.primary = append(w.primary, p)
}

func (w *leaseWorld) setLife(life time.Duration) {
	w.life = life
	for i := range w.lives {
		w.lives[i].Set(w.clocks[i].at(w.now), life)
	}
}

func (w *leaseWorld) confirm(p *primary) {
	at, now := p.acked[0], p.clock.at(w.now)
	p.acked = p.acked[1:]
	w.grants = append(w.grants, p.grantor.Confirm(now, at.round, w.m, 1, at.life)...)
}

// take removes one of a list at random, or only copies it.
func take[T any](t *rapid.T, list *[]T, what string) T {
	i := rapid.IntRange(0, len(*list)-1).Draw(t, what)
	item := (*list)[i]
	if rapid.IntRange(0, 3).Draw(t, "keep a copy") != 0 {
		*list = append((*list)[:i:i], (*list)[i+1:]...)
	}
	return item
}

// step lets one thing happen.
func (w *leaseWorld) step(t *rapid.T) {
	p, at := w.newest(), w.newest().clock.at(w.now)
	switch rapid.IntRange(0, 24).Draw(t, "what") {
	case 0, 1, 2, 3:
		w.now += ais.Instant(rapid.IntRange(1, 2000).Draw(t, "ms")) * 1e6
	case 4:
		w.now += ais.Instant(rapid.IntRange(1, 20000).Draw(t, "ms")) * 1e6
	case 5, 6, 7, 8:
		w.renewals = append(w.renewals, w.holder.Renew(w.clock.at(w.now), w.m.Version(), 1))
	case 9, 10, 11, 12:
		if len(w.renewals) > 0 {
			q := w.any(t)
			q.grantor.Receive(q.clock.at(w.now), take(t, &w.renewals, "renewal"), w.m)
		}
	case 13, 14:
		if q := w.any(t); q == p {
			if round, ok := p.grantor.Begin(at); ok {
				p.begun = round
			}
		} else {
			q.grantor.Begin(q.clock.at(w.now)) // no quorum answers it
		}
	case 15, 16:
		if p.begun != 0 {
			p.acked, p.begun = append(p.acked, ackedRound{p.begun, w.life}), 0
		}
	case 17, 18:
		if q := w.any(t); len(q.acked) > 0 {
			w.confirm(q)
		}
	case 19, 20, 21:
		if len(w.grants) > 0 {
			w.holder.Receive(w.clock.at(w.now), take(t, &w.grants, "grant"))
		}
	case 22:
		w.rare(t, p)
	case 23, 24: // a whole exchange that goes well, so that leases are held at all
		w.renewals = append(w.renewals, w.holder.Renew(w.clock.at(w.now), w.m.Version(), 1))
		p.grantor.Receive(at, w.renewals[len(w.renewals)-1], w.m)
		if round, ok := p.grantor.Begin(at); ok {
			p.acked = append(p.acked, ackedRound{round, w.life})
			for len(p.acked) > 0 {
				w.confirm(p)
			}
			if n := len(w.grants); n > 0 {
				w.holder.Receive(w.clock.at(w.now), w.grants[n-1])
			}
		}
	}
}

func (w *leaseWorld) rare(t *rapid.T, p *primary) {
	switch rapid.IntRange(0, 5).Draw(t, "rare") {
	case 0, 1:
		w.elect()
	case 2:
		w.setLife(time.Duration(rapid.IntRange(2, 30).Draw(t, "life")) * time.Second)
	case 3: // the process ends in good order and its node starts again; or it crashes and does
		if rapid.Bool().Draw(t, "in good order") {
			w.holder.Drop(w.clock.at(w.now))
			w.returned = append(w.returned, w.epoch)
		}
		w.epoch++
		m, err := w.m.Start([]cmap.Start{{ID: 1, Epoch: w.epoch, Seat: 1}})
		if err != nil {
			t.Fatal(err)
		}
		w.m, w.holder = m, NewHolder(1, w.epoch, 1, 0)
	case 4:
		if len(w.returned) > 0 {
			p.grantor.GivenBack(1, take(t, &w.returned, "goodbye"))
		}
	case 5:
		p.grantor.Stopped(p.clock.at(w.now), time.Second)
	}
}

// check is the promise: until the primary's expiry, in true time, and not later, the holder may believe in
// its lease.
func (w *leaseWorld) check() error {
	p := w.newest()
	now := p.clock.at(w.now)
	if w.holder.Held(w.clock.at(w.now)) {
		w.held++
	}
	if p.grantor.LeaseOut(now, 1) {
		w.out++
		if w.holder.Held(w.clock.at(w.now)) {
			return fmt.Errorf("primary %d counts the lease as out, the holder still has %s", len(w.primary), w.holder.Left(w.clock.at(w.now)))
		}
	}
	end, expiry := w.clock.trueAt(w.holder.Deadline(), false), p.clock.trueAt(p.grantor.Expiry(1), true)
	if end > w.now && end > expiry {
		return fmt.Errorf("the holder's lease ends %s after that which primary %d counts", time.Duration(end-expiry), len(w.primary))
	}
	return nil
}

func TestPrimaryNeverCountsALeaseOutThatIsHeld(t *testing.T) {
	held, out := 0, 0
	rapid.Check(t, func(t *rapid.T) {
		w := newLeaseWorld(t)
		for range rapid.IntRange(1, 150).Draw(t, "steps") {
			w.step(t)
			if err := w.check(); err != nil {
				t.Fatal(err)
			}
		}
		held, out = held+w.held, out+w.out
	})
	if held == 0 || out == 0 {
		t.Errorf("of all checks %d saw a lease held, %d one that is out: the test proves nothing", held, out)
	}
}
