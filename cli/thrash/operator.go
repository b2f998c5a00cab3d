package thrash

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"syscall"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

// Faults that an operator causes or has to act on.

const (
	outMax     = time.Minute      // the wait for a stopped node to be marked out
	certainMax = 30 * time.Second // the wait for full redundancy before data is destroyed
)

// retry repeats a request until it succeeds, for up to diskMax.
func (s *scheduler) retry(ctx context.Context, do func(context.Context, *api.Client) error) error {
	ctx, cancel := context.WithTimeout(ctx, diskMax)
	defer cancel()
	for {
		if err := s.operate(ctx, func(c *api.Client) error { return do(ctx, c) }); err == nil || flow.Sleep(ctx, askEvery) != nil {
			return err
		}
	}
}

// maintenance restarts a node as the manual describes.
func (s *scheduler) maintenance(load, whole context.Context, c chance, m *member) error {
	id := s.fleet.idOf(m)
	m.lateMaintenance.Store(false)
	s.ledger.event("%s is in maintenance for %v", m.name(), round(c.span))
	err := s.operate(whole, func(c *api.Client) error { // forced, because the last fault may not have healed yet
		ctx, cancel := context.WithTimeout(whole, verbLateMax)
		defer cancel()
		_, err := c.ForceMaintenance(ctx, id)
		return err
	})
	if err == nil {
		s.fleet.end(whole, m, syscall.SIGTERM, time.Minute)
		_ = flow.Sleep(load, c.span)
		err = s.fleet.start(m, false) // it is not ready before it is activated
	} else {
		_ = flow.Sleep(whole, verbLateMax) // it may still take effect
		defer m.lateMaintenance.Store(true)
	}
	return errors.Join(err, s.retry(whole, func(ctx context.Context, c *api.Client) error {
		_, err := c.ChangeNode(ctx, id, api.Activate)
		return err
	}), s.fleet.awaitReady(whole, m, readyMax))
}

// endLateMaintenance activates the nodes that an unanswered request has put into maintenance after its fault.
func (r *run) endLateMaintenance(ctx context.Context, now *cmap.Map) {
	for _, m := range r.fleet.members() {
		id := r.fleet.idOf(m)
		if m.lateMaintenance.Load() && slices.ContainsFunc(now.Nodes(), func(n cmap.Node) bool { return n.ID.String() == id && n.State == cmap.Maintenance }) {
			err := r.operate(ctx, func(c *api.Client) error { _, err := c.ChangeNode(ctx, id, api.Activate); return err })
			r.ledger.event("%s went into maintenance late, and is activated: %v", m.name(), err)
		}
	}
}

// out keeps a node off until its slots are assigned to the others, and then starts it with its old data.
func (s *scheduler) out(load, whole context.Context, c chance, m *member) error {
	s.ledger.event("%s is off until it is out, and for %v more", m.name(), round(c.span))
	s.fleet.end(whole, m, syscall.SIGKILL, time.Minute)
	err := s.until(whole, outMax, m.name()+" is out", func(c *api.Cluster) error { return hasLeft(c, s.fleet.idOf(m)) })
	_ = flow.Sleep(load, c.span)
	return errors.Join(err, s.restart(whole, m))
}

// policy gives the bucket another policy that survives one failure.
func (s *scheduler) policy(load context.Context, c chance) {
	policies := []string{"copies=2", "copies=3", "ec=1+1", "ec=2+1"}[:min(s.Nodes+1, 4)]
	var next string
	err := s.operate(load, func(client *api.Client) error {
		b, err := client.Bucket(load, s.bucket)
		if err != nil {
			return err
		}
		others := slices.DeleteFunc(slices.Clone(policies), func(p string) bool { return p == b.Policy })
		next = others[c.flavour%len(others)]
		_, err = client.ChangeBucket(load, s.bucket, api.BucketChange{Policy: &next})
		return err
	})
	if err != nil {
		s.skipped(c.nemesis)
		return
	}
	s.ledger.event("the policy becomes %s", next)
	s.done(c.nemesis)
}

// forget destroys a disk, forgets it without waiting for the backfill, and attaches an empty one.
func (s *scheduler) forget(_, whole context.Context, _ chance, m *member) error {
	dir, id := m.disk(1), s.fleet.idOf(m)
	s.ledger.event("a disk of %s is destroyed and forgotten", m.name())
	if err := os.Rename(dir, dir+".dead"); err != nil {
		return err
	}
	err := s.retry(whole, func(ctx context.Context, c *api.Client) error {
		if _, err := c.ForgetMountpath(ctx, id, dir, true); !ais.IsKind(err, ais.NotFound) {
			return err
		}
		return nil
	})
	if err = errors.Join(err, os.RemoveAll(dir+".dead"), os.RemoveAll(dir), os.Mkdir(dir, 0o700)); err != nil {
		return err
	}
	return s.disk(whole, m, api.AttachMountpath, dir)
}

// rollback takes a snapshot of a running node and later restarts the node from it.
func (s *scheduler) rollback(load, whole context.Context, c chance, m *member) (err error) {
	dirs, err := filepath.Glob(filepath.Join(m.dir, "*", ".ais"))
	if err != nil {
		return err
	}
	dirs = append(dirs, filepath.Join(m.dir, "state"))
	saved := func(i int) string { return fmt.Sprint(m.dir, ".snapshot", i) }
	defer func() {
		for i := range dirs {
			err = errors.Join(err, os.RemoveAll(saved(i)))
		}
	}()
	s.ledger.event("a snapshot of %s is taken", m.name())
	err = s.frozen(whole, m, func() (err error) {
		for i, dir := range dirs {
			err = errors.Join(err, copyTree(whole, dir, saved(i)))
		}
		return err
	})
	if err != nil {
		return err
	}
	_ = flow.Sleep(load, c.span)
	if err := s.certain(whole); err != nil {
		return err
	}
	s.ledger.event("%s is restored from its snapshot", m.name())
	s.fleet.end(whole, m, syscall.SIGKILL, time.Minute)
	for i, dir := range dirs {
		err = errors.Join(err, os.RemoveAll(dir), copyTree(whole, saved(i), dir))
	}
	return errors.Join(err, s.restart(whole, m))
}

// frozen runs do while a node is stopped, so that its files do not change.
func (s *scheduler) frozen(ctx context.Context, m *member, do func() error) error {
	err := s.fleet.signal(m, syscall.SIGSTOP)
	_ = flow.Sleep(ctx, askEvery) // system calls in progress finish
	return errors.Join(err, do(), s.fleet.signal(m, syscall.SIGCONT))
}

func copyTree(ctx context.Context, from, to string) error {
	if out, err := exec.CommandContext(ctx, "cp", "-a", from, to).CombinedOutput(); err != nil {
		return fmt.Errorf("copy %s: %w: %s", from, err, out)
	}
	return nil
}

// alone is a fault that begins when the cluster reports that it survives the loss of a node. No other node is away
// until the cluster reports that again.
func (s *scheduler) alone(c chance, fault func(load, whole context.Context, c chance, m *member) error) func(load, whole context.Context) {
	var m *member
	if s.settles {
		m = s.take(c, true)
	}
	if m == nil {
		s.skipped(c.nemesis)
		return nil
	}
	s.setLonely(true)
	return func(load, whole context.Context) {
		defer s.giveBack(m, true)
		defer s.setLonely(false)
		if s.certain(load) != nil || c.nemesis != nemesisForget && s.soleVoter(load, m) {
			s.skipped(c.nemesis)
			return
		}
		if err := fault(load, whole, c, m); err != nil {
			s.ledger.event("%s of %s: %v", c.nemesis, m.name(), err)
			s.unavailable(c.nemesis)
		} else {
			s.done(c.nemesis)
		}
		if err := s.until(whole, wholeMax, "redundancy is restored after "+c.nemesis+" of "+m.name(), s.protected); err != nil && whole.Err() == nil {
			s.ledger.violation(&Violation{Kind: Unhealed, Message: err.Error()})
		}
	}
}

func (s *scheduler) setLonely(lonely bool) {
	s.mu.Lock()
	defer s.mu.Unlock()
	s.mu.lonely = lonely
}

// soleVoter reports whether the cluster may be unable to go on without a node.
func (s *scheduler) soleVoter(ctx context.Context, m *member) bool {
	c, err := s.cluster(ctx)
	if err != nil {
		return true
	}
	voters := slices.DeleteFunc(c.Nodes, func(n api.Node) bool { return !n.Vote })
	return len(voters) < 3 && slices.ContainsFunc(voters, func(n api.Node) bool { return n.ID == s.fleet.idOf(m) })
}

// protected has no objection if the map is settled and every bucket is reported to survive one failure.
func (r *run) protected(c *api.Cluster) error {
	for _, b := range c.Buckets {
		if t := b.Tolerance; t.Nodes < min(t.PromisedNodes, 1) || t.Disks < min(t.PromisedDisks, 1) {
			return fmt.Errorf("bucket %s has no tolerance: %q", b.Bucket, c.Notes)
		}
	}
	return settled(c)
}

// awaitConversion waits until the bucket follows its policy and has its redundancy back.
func (r *run) awaitConversion(ctx context.Context) {
	err := r.until(ctx, wholeMax, "the bucket follows its policy", func(*api.Cluster) error {
		return r.operate(ctx, func(c *api.Client) error {
			b, err := c.Bucket(ctx, r.bucket)
			if err == nil && b.Converting {
				err = errors.New("it is being converted")
			}
			return err
		})
	})
	if err = errors.Join(err, r.until(ctx, wholeMax, "redundancy is restored", r.protected)); err != nil && ctx.Err() == nil {
		r.ledger.violation(&Violation{Kind: Unhealed, Message: err.Error()})
	}
}
