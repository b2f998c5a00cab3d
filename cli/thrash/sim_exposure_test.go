//go:build simulation

package thrash

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	apiclient "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
)

// exposure keeps the faults within what ais has promised to survive, by asking ais.
//
// A fault that destroys nothing may always come, and must lose nothing. If ok-to-stop has not allowed it, requests may
// fail until the cluster has recovered. Data is destroyed only after ok-to-stop --destroy has allowed that. Its answer
// cannot cover damage that ais has not seen yet, so such damage excludes further destruction until an inspection.
// Only the step "lose-unasked" destroys without consent.
type exposure struct {
	world            *world
	exceeded         bool        // requests may fail
	damaged          []*server   // have damage that ais may not know of
	decayed          []*bay      // were damaged since the cluster last recovered
	mirrorLeft       bool        // since then, the only other copy of hidden damage may have left service
	thinned          bool        // writes may lack a copy, until the cluster has recovered
	harmed           atomic.Bool // data was destroyed at some time
	restoresReported atomic.Int64
	changes          int // counts the steps that destroy or rearrange data
}

// ask has no objection if ok-to-stop has none.
func (e *exposure) ask(q apiclient.StopQuery) error {
	asked := e.world.now()
	return e.world.admin.do(func(ctx context.Context, c *apiclient.Client) error {
		answer, err := c.OKToStop(ctx, q)
		if err != nil {
			return err
		}
		if !answer.OK {
			return fmt.Errorf("%s: %q", answer.Verdict, answer.Reasons)
		}
		e.world.checker.checkAnswer(q, true, asked, anyDisk)
		return nil
	})
}

// queryFor names a disk, or the whole server if b is nil.
func queryFor(s *server, b *bay) apiclient.StopQuery {
	q := apiclient.StopQuery{Nodes: []string{s.nodeID()}}
	if b != nil {
		q.Mountpath = b.Dir()
	}
	return q
}

// reconsider requires answers again once all outages are over, and ais says that everything is readable.
func (e *exposure) reconsider() {
	w := e.world
	if !e.exceeded || len(w.outages()) > 0 || len(e.damaged) > 0 {
		return
	}
	err := w.admin.do(func(ctx context.Context, client *apiclient.Client) error {
		c, err := client.Cluster(ctx)
		if err != nil {
			return err
		}
		if !allReadable(c) {
			return errors.New("data is unreadable")
		}
		return allAlive(c, len(c.Nodes))
	})
	e.exceeded = err != nil
}

// beginOutage notes that a disk, or the whole server if b is nil, is about to fail for a while.
func (e *exposure) beginOutage(f *fault, b *bay) {
	f.outage = true
	f.wasOut = e.absenceOf(f.server)
	if b != nil {
		e.world.checker.disturb(f.server)
	}
	e.reconsider()
	q := queryFor(f.server, b)
	for _, other := range e.world.lasting {
		if other.outage && !other.server.gone { // ais may not have noticed it yet
			q.Nodes = append(q.Nodes, other.server.nodeID())
			q.Mountpath = ""
		}
	}
	if !e.exceeded && (len(e.damaged) > 0 || e.ask(q) != nil) {
		e.exceed()
	}
}

// noteLeaving precedes a fault that may take a disk out of service. A sole node does not wait for a disk whose mirror seems
// intact, so that disk returns with outdated records. They cannot end a doubt, unlike a third copy or another node's.
func (e *exposure) noteLeaving(s *server, b *bay) {
	shape := e.world.shape
	thirdCopy := shape.policy == "copies=3" && shape.disks >= 3 && !shape.cold
	besideDamage := slices.Contains(e.damaged, s) && !slices.Contains(e.decayed, b)
	if shape.nodes == 1 && !thirdCopy && besideDamage {
		e.mirrorLeft = true
	}
}

// admissionMax is how long the primary may take to admit a node that has reported its start.
const admissionMax = 500 * time.Millisecond

// absence is a time at which a node was out.
type absence struct {
	since ais.MapVersion // 0 if it was not out
	seen  time.Time
}

func (e *exposure) absenceOf(s *server) absence {
	m := e.world.checker.newestMap()
	if m == nil {
		return absence{}
	}
	for _, n := range m.Targets() {
		if n.ID.String() == s.nodeID() && n.State == cmap.Out {
			return absence{since: n.Since, seen: time.Now()}
		}
	}
	return absence{}
}

// noteAdmissions finds a node that was out when its outage began, but had just reported its start. The primary then admits
// it, although it is gone. ok-to-stop has answered for a map in which it held no slot, so others may be away with it.
func (e *exposure) noteAdmissions() {
	outages := e.world.outages()
	for _, f := range outages {
		if f.wasOut.since == 0 || len(outages) == 1 || e.exceeded {
			continue
		}
		e.world.wait(time.Until(f.wasOut.seen.Add(admissionMax)))
		if e.absenceOf(f.server).since != f.wasOut.since {
			e.world.say("%s was admitted after its outage began", f.server.name())
			e.exceed()
		}
	}
}

// beginRestart notes that a server is about to restart at once. It may still be marked down meanwhile, and its slots then
// need a node that another fault keeps away.
func (e *exposure) beginRestart(f *fault) {
	if len(e.world.outages()) > 0 {
		e.beginOutage(f, nil)
	}
}

func (e *exposure) exceed() {
	e.exceeded = true
	e.thinned = true
	e.world.say("this may exceed the tolerance")
}

// mayDestroy waits a while for ais to call the loss of a disk, or of the whole server if b is nil, safe. Clients must be
// paused, because the answer does not cover later writes.
func (e *exposure) mayDestroy(s *server, b *bay, patience time.Duration) bool {
	if len(e.damaged) > 0 {
		return false
	}
	if !e.world.allReachable() && e.world.shape.outAfter >= hour {
		patience = 0 // the answer will not change
	}
	q := queryFor(s, b)
	q.Destroy = true
	err := e.world.poll(patience, func() error { return e.ask(q) })
	e.world.say("objection to its loss: %v", err)
	return err == nil && !s.gone
}

// mayRetire reports whether a server may be away for long. Once it is out its copies are dropped, and they may be the
// only ones without hidden damage.
func (e *exposure) mayRetire(s *server) bool {
	return len(e.damaged) == 0 || slices.Equal(e.damaged, []*server{s}) || e.world.shape.outAfter >= hour
}

// destroyed notes that a fault removes data of some servers.
func (e *exposure) destroyed(victims ...*server) {
	e.thinned = true
	e.changes++
	e.harmed.Store(true)
	e.world.checker.harm(victims)
	if feed := e.world.feed; feed != nil {
		feed.mayExpire = true
	}
}

// noteRestoreReport is called on a node's goroutine.
func (e *exposure) noteRestoreReport(node string) {
	e.restoresReported.Add(1)
	if !e.harmed.Load() {
		e.world.ledger.violation(&Violation{Kind: Disagree, Message: node + " reports a restore, but there was none"})
	}
}

// hidden notes damage that ais may not see until an inspection.
func (e *exposure) hidden(s *server, disks ...*bay) {
	for _, b := range disks {
		e.decayed = append(except(e.decayed, b), b)
	}
	e.destroyed(s)
	e.world.checker.disturb(s)
	e.world.checker.deceive(s)
	e.damaged = append(e.damaged, s)
}

// inspectDamage brings forward the inspections that would find the hidden damage within two weeks. They would miss a disk
// that is out of service.
func (e *exposure) inspectDamage() {
	for _, s := range slices.Clone(e.damaged) {
		e.world.admin.inspect(s, func() {
			e.damaged = except(e.damaged, s)
		})
	}
}

// outages returns the lasting faults that keep a node or disk from serving.
func (w *world) outages() []*fault {
	return slices.DeleteFunc(slices.Clone(w.lasting), func(f *fault) bool { return !f.outage })
}
