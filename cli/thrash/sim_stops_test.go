//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"math/rand/v2"
	"slices"
	"time"

	apiclient "github.com/ais/ais/api/client"
)

// A challenge puts those questions to ok-to-stop to which the disks say no. A false yes would seldom show otherwise,
// because few steps ask, and only about their own node or disk.

const (
	challengeMin = 5 * time.Millisecond  // a shorter pause is left alone
	challengeMax = 50 * time.Millisecond // a survey that takes longer waits for a node, and ends without a verdict
)

// challenger decides when it is time for a challenge: after each step, and then less and less often.
type challenger struct {
	world   *world
	stepped time.Time // zero while there are to be no challenges
	due     time.Time
}

func (c *challenger) noteStep() {
	c.stepped = time.Now()
	c.due = c.stepped
}

// suspend holds the challenges back until resume is called.
func (c *challenger) suspend() (resume func()) {
	c.stepped = time.Time{}
	return c.noteStep
}

// use spends the beginning of a pause on a challenge, if one is due.
func (c *challenger) use(pause time.Duration) {
	if c.stepped.IsZero() || pause < challengeMin || time.Now().Before(c.due) {
		return
	}
	c.due = time.Now().Add(challengeMax + time.Since(c.stepped))
	w := c.world
	questions := w.checker.unsafeStops(w.everyStop(), w.mayAnswer)
	if len(questions) == 0 {
		return
	}
	_ = w.admin.doWithin(min(pause, challengeMax), func(ctx context.Context, client *apiclient.Client) error { // no answer is no yes
		return c.ask(ctx, client, questions)
	})
}

// ask expects a no to each question. Where data is unreadable already, stopping more may change nothing, and only the
// destruction of a last copy is certain to be refused.
func (c *challenger) ask(ctx context.Context, client *apiclient.Client, questions []apiclient.StopQuery) error {
	w := c.world
	cluster, err := client.Cluster(ctx)
	if err != nil {
		return err
	}
	counted := diskFilter(w.mayAnswer)
	modes := []bool{true, false}
	if !allReadable(cluster) {
		counted = anyDisk
		modes = []bool{true}
		questions = w.checker.unsafeStops(questions, counted)
	}
	for _, q := range questions {
		for _, q.Destroy = range modes {
			asked := w.now()
			answer, err := client.OKToStop(ctx, q)
			if err != nil {
				return err
			}
			if answer.OK && !q.Destroy && len(answer.Lost) > 0 {
				// This says that the data is unreadable already. A disk can have failed since the status, which must then agree.
				cluster, err = client.Cluster(ctx)
				if err != nil || !allReadable(cluster) {
					return err
				}
			}
			w.checker.checkAnswer(q, answer.OK, asked, counted)
		}
	}
	return nil
}

func allReadable(c *apiclient.Cluster) bool {
	for _, b := range c.Buckets {
		if t := b.Tolerance; t.UnreadableSlots+t.UnreadableSets+t.UnreadableObjects > 0 {
			return false
		}
	}
	return true
}

// everyStop returns a question for each node and each disk, and sometimes one for two nodes, or for a disk of each.
func (w *world) everyStop() (all []apiclient.StopQuery) {
	targets := slices.DeleteFunc(w.targets(), func(s *server) bool { return s.nodeID() == "" })
	for _, s := range targets {
		all = append(all, queryFor(s, nil))
		for _, b := range s.bays {
			all = append(all, queryFor(s, b))
		}
	}
	if len(targets) > 2 && rand.N(4) == 0 {
		q := all[rand.N(len(all))]
		other := targets[rand.N(len(targets))].nodeID()
		q.Nodes = slices.Compact([]string{q.Nodes[0], other})
		all = append(all, q)
	}
	return all
}

// diskFilter selects the disks that a question may count on. The checker is locked while it runs.
type diskFilter func(*diskImage) bool

func anyDisk(*diskImage) bool { return true }

func (d *diskImage) namedBy(q apiclient.StopQuery) bool {
	return slices.Contains(q.Nodes, d.server.nodeID()) && (q.Mountpath == "" || q.Mountpath == d.dir)
}

func (d *diskImage) unplugged() bool {
	return slices.ContainsFunc(d.server.bays, func(b *bay) bool { return b.away && b.Dir() == d.dir })
}

// mayAnswer leaves out the disks of a node that is off or frozen, and those whose absence their node has noticed.
func (w *world) mayAnswer(d *diskImage) bool {
	if d.server.process == nil || d.server.process == d.server.frozen {
		return false
	}
	n := w.checker.nodes.byID[d.node]
	noticed := n != nil && n.mayServe() && n.judged.Synced[d.mountpath] == nil
	return !d.unplugged() || !noticed
}

// unsafeStops returns the questions that name disks without which an acknowledged value cannot be read.
func (c *diskChecker) unsafeStops(questions []apiclient.StopQuery, counted diskFilter) []apiclient.StopQuery {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !c.undeceived() {
		return nil
	}
	disks := c.read().where(counted)
	promises := readableOf(c.world.promises(c.world.now()), disks)
	return slices.DeleteFunc(questions, func(q apiclient.StopQuery) bool {
		rest := disks.besides(q)
		return !slices.ContainsFunc(promises, func(p promise) bool { return !p.readableFrom(rest) })
	})
}

// checkAnswer requires after a yes that the other disks have all that was acknowledged before the question.
func (c *diskChecker) checkAnswer(q apiclient.StopQuery, yes bool, asked int64, counted diskFilter) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if !yes {
		c.reached[stopRefused]++
		return
	}
	c.reached[stopAllowed]++
	all := c.read()
	disks := all.where(counted)
	promises := c.world.promises(asked)
	if len(disks) < len(all) {
		promises = readableOf(promises, disks)
	}
	c.report(fmt.Sprintf("ok-to-stop allows %+v", q), checkReadable(promises, disks.besides(q)))
}

func readableOf(promises []promise, disks diskImages) []promise {
	return slices.DeleteFunc(promises, func(p promise) bool { return !p.readableFrom(disks) })
}

// besides returns the disks that a question does not name.
func (all diskImages) besides(q apiclient.StopQuery) diskImages {
	return all.where(func(d *diskImage) bool { return !d.namedBy(q) })
}

// askAfterIsolation asks a server that has just been cut off whether the only other target may stop. That one has taken
// writes alone, under a map that the server does not know yet.
func (f *fault) askAfterIsolation() bool {
	defer f.pauseClients()()
	f.awaitHealth()
	other := except(f.targets(), f.server)[0]
	f.cutOff(f.server)
	f.holds = linksOf{f.server} // the checks then ask the other nodes
	f.lasting = append(f.lasting, f)
	f.checkContent()
	f.endFault(f.action.label)
	f.undo = nil

	f.admin.turn = slices.Index(f.servers, f.server)
	for _, destroy := range []bool{false, true} {
		q := queryFor(other, nil)
		q.Destroy = destroy
		_ = f.exposure.ask(q) // the checker judges a yes
	}
	return true
}
