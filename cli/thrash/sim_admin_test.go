//go:build simulation

package thrash

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/xact"
)

// administrator operates the cluster over REST. It does what the manual asks for after a fault.
type administrator struct {
	world  *world
	turn   int // selects the node that is asked
	chores []chore

	unanswered []throttling // may take effect at any time
}

// chore is a command that is repeated until it succeeds.
type chore struct {
	name string
	try  func() error
	err  error // of the last try
}

// answerMax is short, because the scenario waits. A command without an answer may still take effect.
const answerMax = 900 * time.Millisecond

type command func(context.Context, *api.Client) error

// do sends a command to one node, and the next to another if that does not answer.
func (a *administrator) do(send command) error { return a.doWithin(answerMax, send) }

func (a *administrator) doWithin(limit time.Duration, send command) error {
	w := a.world
	servers := slices.DeleteFunc(slices.Clone(w.servers), func(s *server) bool { return !w.reachable(s) })
	if len(servers) == 0 {
		return errors.New("no node is reachable")
	}
	client, err := api.New(api.Options{Endpoint: "http://" + servers[a.turn%len(servers)].public(),
		AccessKey: w.fleet.access, Secret: w.fleet.secret, Transport: w.client.http.Transport})
	must(err)
	ctx, cancel := context.WithTimeout(w.ctx, limit)
	defer cancel()
	err = send(ctx, client)
	if err != nil {
		a.turn++
	}
	return err
}

// plan adds a chore in place of one with the same name, and tries it.
func (a *administrator) plan(name string, try func() error) {
	a.chores = slices.DeleteFunc(a.chores, func(c chore) bool { return c.name == name })
	if err := try(); err != nil {
		a.chores = append(a.chores, chore{name, try, err})
	}
}

// tend tries the chore that has waited longest.
func (a *administrator) tend() {
	if len(a.chores) > 0 {
		a.plan(a.chores[0].name, a.chores[0].try)
	}
}

// idle has no objection if no chore is left.
func (a *administrator) idle() (err error) {
	for _, c := range a.chores {
		err = errors.Join(err, fmt.Errorf("%s: %w", c.name, c.err))
	}
	return err
}

func (a *administrator) status() (cluster *api.Cluster, err error) {
	err = a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		cluster, err = c.Cluster(ctx)
		return err
	})
	return cluster, err
}

func (a *administrator) allAlive() error {
	c, err := a.status()
	if err != nil {
		return err
	}
	return allAlive(c, len(a.world.servers))
}

// configure takes keys and values in turn.
func (a *administrator) configure(pairs ...string) error {
	change := api.SettingsChange{}
	for pair := range slices.Chunk(pairs, 2) {
		change[pair[0]] = &pair[1]
	}
	return a.do(func(ctx context.Context, c *api.Client) error {
		_, err := c.ChangeConfig(ctx, change)
		return err
	})
}

func (a *administrator) changeNode(id string, verb api.NodeVerb) error {
	return a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		_, err := c.ChangeNode(ctx, id, verb)
		return err
	})
}

func (a *administrator) changeDisk(s *server, verb api.MountpathVerb, name string) error {
	a.world.checker.disturb(s)
	err := a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		if verb == api.ForgetMountpath {
			_, err := c.ForgetMountpath(ctx, s.nodeID(), name, false)
			return err
		}
		_, err := c.ChangeMountpath(ctx, s.nodeID(), verb, s.changeOf(verb, name))
		return err
	})
	a.world.say("%s %s of %s: %v", verb, name, s.name(), err)
	return err
}

func (a *administrator) startJob(start api.XactionStart) (job *api.Xaction, err error) {
	err = a.do(func(ctx context.Context, c *api.Client) error {
		job, err = c.StartXaction(ctx, start)
		return err
	})
	return job, err
}

// mountpath returns what a node reports of a bay. It is zero if the node has no mountpath there.
func (a *administrator) mountpath(s *server, b *bay) (found api.Mountpath, err error) {
	if !a.world.reachable(s) {
		return found, errors.New("the node is away")
	}
	// With a disk out of service the answer includes a survey, which waits longer than answerMax for a silent node.
	err = a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		all, err := c.Mountpaths(ctx, s.nodeID())
		if i := slices.IndexFunc(all, func(m api.Mountpath) bool { return m.Path == b.Dir() }); i >= 0 {
			found = all[i]
		}
		return err
	})
	return found, err
}

// putInService plans the commands after which a disk serves.
func (a *administrator) putInService(s *server, b *bay) {
	a.plan(serviceChore(s, b), func() error {
		if s.gone || b.away || b.drained {
			return nil
		}
		m, err := a.mountpath(s, b)
		switch {
		case err != nil:
			return err
		case m.ID == "":
			err = a.changeDisk(s, api.AttachMountpath, b.Dir())
			if data := b.Dir() + "/.ais"; err != nil && strings.Contains(err.Error(), "remove "+data) {
				must(disk.PebbleFS(b.Content()).RemoveAll(data))
			}
		case m.ID == b.replaces:
			err = a.changeDisk(s, api.ForgetMountpath, m.ID)
			overdue := !b.rejoined.IsZero() && time.Since(b.rejoined) > idleMax
			if ais.IsKind(err, ais.Precondition) && overdue && len(a.world.lasting) == 0 {
				err = a.forceForgetDisk(s, m.ID)
			}
		case m.State != api.StateEnabled || m.Error != "":
			err = a.changeDisk(s, api.EnableMountpath, b.Dir())
			if err != nil && strings.Contains(err.Error(), "or replace it") { // a snapshot from before it was attached
				b.replaces = m.ID
			}
		case m.Pool != b.pool():
			err = a.changeDisk(s, api.PoolMountpath, b.Dir())
		default:
			b.replaces = ""
			return nil
		}
		return errors.Join(fmt.Errorf("it was %q", m.State), err)
	})
}

// forceForgetDisk is for a disk whose node was given its slots back before it noticed the destruction. With one copy, nobody
// can tell that the disk accepted no write then. It did not, so nothing may be lost.
func (a *administrator) forceForgetDisk(s *server, id string) error {
	a.world.say("%s of %s is forgotten by force", id, s.name())
	return a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
		_, err := c.ForgetMountpath(ctx, s.nodeID(), id, true)
		return err
	})
}

// acceptLosses ends the doubts of disks for whose keys no replica may be left to answer: another disk was damaged too, or has
// left and returned with outdated records. Doubts after a fault of one disk must end by themselves. Either way, every
// acknowledged value is still required.
func (a *administrator) acceptLosses() {
	w := a.world
	twoFaults := len(w.exposure.decayed) >= 2 || w.exposure.mirrorLeft
	if !twoFaults || w.allInService() != nil {
		return
	}
	for _, s := range w.servers {
		for _, b := range s.bays {
			if m, err := a.mountpath(s, b); err == nil && m.Doubted > 0 && slices.Contains(w.exposure.decayed, b) {
				_ = a.changeDisk(s, api.AcceptMountpathLoss, b.Dir()) // the next call repeats it
			}
		}
	}
}

func serviceChore(s *server, b *bay) string { return s.name() + b.Dir() + " serves" }

// forget plans the removal of a node that has been destroyed.
func (a *administrator) forget(id string) {
	began := time.Now()
	a.plan(id+" is forgotten", func() error {
		err := a.changeNode(id, api.Forget)
		switch {
		case ais.IsKind(err, ais.NotFound):
			return nil
		case ais.IsKind(err, ais.Precondition) && time.Since(began) > idleMax && a.mayForceForget():
			a.world.say("%s is forgotten by force", id)
			return a.doWithin(clusterMax, func(ctx context.Context, c *api.Client) error {
				_, err := c.ForceForget(ctx, id)
				return err
			})
		case ais.IsKind(err, ais.Precondition):
			return errors.Join(err, a.changeNode(id, api.Decommission))
		}
		return err
	})
}

// mayForceForget reports whether ais may be right to refuse for good. If one of two targets has left service before the other's
// destruction was noticed, nobody can tell that the other accepted no write alone. It did not, so nothing may be lost.
func (a *administrator) mayForceForget() bool {
	w := a.world
	return w.shape.nodes == 2 && w.exposure.exceeded && len(w.lasting) == 0 && w.allInService() == nil
}

// inspect plans an inspection that begins after now, and calls done when one has repaired everything.
func (a *administrator) inspect(s *server, done func()) {
	var job *api.Xaction
	began := time.Now()
	a.plan(s.name()+" is inspected", func() (err error) {
		if s.gone {
			done()
			return nil
		}
		if job == nil || job.Ended != nil || job.DuplicateOf != "" {
			job, err = a.startJob(api.XactionStart{Kind: xact.Inspect, Key: fmt.Sprint(a.world.now()), Parameters: map[string]string{xact.ParameterTarget: s.nodeID()}})
			if err != nil {
				job = nil
			}
			return errors.Join(errors.New("it has to start"), err)
		}
		return a.do(func(ctx context.Context, c *api.Client) error {
			now, err := c.Xaction(ctx, job.ID)
			if err != nil {
				return err
			}
			job = now
			if strings.Contains(job.Error, "no intact copy") && time.Since(began) > time.Minute { // all disks have served that long
				a.world.ledger.violation(&Violation{Kind: Lost, Message: job.Error})
			}
			if job.State != "completed" || job.DuplicateOf != "" {
				return fmt.Errorf("the job is %s: %s", job.State, job.Error)
			}
			done()
			return nil
		})
	})
}
