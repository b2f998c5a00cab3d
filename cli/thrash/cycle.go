package thrash

import (
	"context"
	crand "crypto/rand"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"syscall"
	"time"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
)

const (
	diskSizeMin = 64 << 20
	stepMax     = 10 * time.Minute // for one job or repair, and as long again for each GiB of a disk
	// stalledAfter is how long a conversion must say that it waits before it counts as one that does not fit.
	stalledAfter = 10 * time.Second

	// After a vacuum a disk holds at most slackFactor times its live data, and slackBytes.
	slackFactor = 1.2
	slackBytes  = 16 << 20
	refillShare = 0.95
)

// cycle is a run on small disks with default settings. It fills them, makes room in each way, and fills them again.
type cycle struct {
	stock
	policy    ais.Policy
	emptyUse  int64 // of all disks, before the first object
	firstFill int64
	destroyed int // disks
}

func (r *run) cycle(ctx context.Context) error {
	c := &cycle{stock: stock{run: r, random: rand.New(rand.NewPCG(r.Seed, 0))}}
	c.policy, _ = ais.ParsePolicy(r.Policy) // Validate has read it
	c.emptyUse = c.used()
	aside, stop := context.WithCancel(ctx)
	var others sync.WaitGroup
	others.Go(func() { r.tell(aside) })
	defer others.Wait()
	defer stop()
	for _, step := range []struct {
		name string
		do   func(context.Context) error
	}{
		{"fill", c.fillFirst}, {"restart", c.restart}, {"delete a third", c.deleteThird}, {"convert both ways", c.convertAndBack},
		{"replace a disk", c.replaceDisk}, {"delete all and fill again", c.fillAgain},
	} {
		r.ledger.event("step: %s", step.name)
		err := step.do(ctx)
		if err == nil {
			err = c.verify(ctx)
		}
		if err = errors.Join(err, c.noDiskLost()); ctx.Err() != nil {
			return ctx.Err()
		} else if err != nil {
			r.ledger.violation(&Violation{Kind: Unhealed, Message: step.name + ": " + err.Error() + r.tails()})
			return nil
		}
		r.ledger.note("%s: %d MiB of objects; the disks hold %d of %d MiB", step.name, c.bytes()>>20, (c.used()-c.emptyUse)>>20, int64(c.Nodes*c.Disks)*c.DiskSize>>20)
	}
	r.audit(ctx)
	return ctx.Err()
}

func (c *cycle) patience() time.Duration { return stepMax * time.Duration(1+c.DiskSize>>30) }

// used returns the bytes in use on all disks.
func (c *cycle) used() (n int64) {
	for _, m := range c.fleet.members() {
		for i := range c.Disks {
			var s unix.Statfs_t
			if unix.Statfs(m.disk(i), &s) == nil {
				n += int64(s.Blocks-s.Bfree) * s.Bsize
			}
		}
	}
	return n
}

func (c *cycle) noDiskLost() error {
	var lost []string
	for _, m := range c.fleet.members() {
		log, err := os.ReadFile(filepath.Join(c.Dir, m.name()+".log"))
		if err != nil {
			return err
		}
		for line := range strings.Lines(string(log)) {
			if strings.Contains(line, `msg="mountpath lost"`) {
				lost = append(lost, line)
			}
		}
	}
	if len(lost) > c.destroyed {
		return fmt.Errorf("%d disks were destroyed, and %d lost:\n%s", c.destroyed, len(lost), strings.Join(lost, ""))
	}
	return nil
}

// await repeats a check until it passes.
func (c *cycle) await(ctx context.Context, what string, check func(*api.Client) error) error {
	return c.until(ctx, c.patience(), what, func(*api.Cluster) error { return c.operate(ctx, check) })
}

// job runs a job of its own to its end. One that was already running may have looked too early.
func (c *cycle) job(ctx context.Context, start api.XactionStart) error {
	var job *api.Xaction
	err := c.await(ctx, "the "+start.Kind+" job ends", func(client *api.Client) (err error) {
		var next *api.Xaction
		if job == nil || job.Ended != nil {
			start.Key = crand.Text()
			next, err = client.StartXaction(ctx, start)
		} else {
			next, err = client.Xaction(ctx, job.ID)
		}
		if err != nil {
			return err
		}
		if job = next; job.Ended == nil || job.DuplicateOf != "" {
			return fmt.Errorf("job %s is %s: %s %s", job.ID, job.State, job.Waiting, job.Why)
		}
		return nil
	})
	if err == nil && job.State != "completed" {
		err = fmt.Errorf("job %s %s is %s: %s", job.Kind, job.ID, job.State, job.Error)
	}
	return err
}

// tidy erasure-codes the bucket if its policy says so, and vacuums.
func (c *cycle) tidy(ctx context.Context) error {
	if c.policy.Data > 0 {
		if err := c.job(ctx, api.XactionStart{Kind: xact.EC, Bucket: c.bucket}); err != nil {
			return err
		}
	}
	return c.job(ctx, api.XactionStart{Kind: xact.Vacuum})
}

// fillUp fills the cluster, and again as long as coding and vacuum make room.
func (c *cycle) fillUp(ctx context.Context) error {
	for {
		before := c.bytes()
		if err := c.fill(ctx); err != nil || c.bytes()-before <= c.bytes()/50 {
			return err
		}
		c.ledger.event("full with %d MiB of objects", c.bytes()>>20)
		if err := c.tidy(ctx); err != nil {
			return err
		}
	}
}

func (c *cycle) fillFirst(ctx context.Context) error {
	err := c.fillUp(ctx)
	if c.firstFill = c.bytes(); err == nil && c.firstFill == 0 {
		err = errors.New("the empty cluster refuses all writes")
	}
	return err
}

// crash kills some nodes and starts them again.
func (c *cycle) crash(ctx context.Context, nodes ...*member) error {
	for _, m := range nodes {
		c.ledger.event("kill -9 %s", m.name())
		c.fleet.end(ctx, m, syscall.SIGKILL, time.Minute)
	}
	c.ledger.fault(nemesisKill, func(f *Fault) { f.Done++ })
	return c.heal(ctx)
}

func (c *cycle) someNode() *member { return c.fleet.members()[c.random.IntN(c.Nodes)] }

// restart starts all nodes on full disks. Another program has taken the last byte of one node's disks.
func (c *cycle) restart(ctx context.Context) (err error) {
	m := c.someNode()
	for i := range c.Disks {
		undo, e := fill(m.disk(i), 0)
		if undo != nil {
			defer func() { err = errors.Join(err, undo()) }()
		}
		if e != nil {
			return e
		}
	}
	c.ledger.fault(nemesisFull, func(f *Fault) { f.Done++ })
	if err := c.crash(ctx, c.fleet.members()...); err != nil {
		return err
	}
	return errors.Join(c.keep(ctx, c.bytes()*49/50), c.verify(ctx))
}

func (c *cycle) deleteThird(ctx context.Context) error {
	if err := c.keep(ctx, c.bytes()*2/3); err != nil {
		return err
	}
	_ = flow.Sleep(ctx, time.Duration(c.random.Int64N(int64(3*time.Second)))) // space is being reclaimed
	return errors.Join(c.crash(ctx, c.someNode()), c.reclaim(ctx))
}

// reclaim checks the bound that a vacuum promises.
func (c *cycle) reclaim(ctx context.Context) error {
	if err := errors.Join(c.awaitPromise(ctx), c.tidy(ctx)); err != nil {
		return err
	}
	redundancy := float64(c.policy.Copies)
	if c.policy.Data > 0 {
		redundancy = float64(c.policy.Data+c.policy.Parity) / float64(c.policy.Data)
	}
	most := int64(slackFactor*redundancy*float64(c.bytes())) + int64(c.Nodes*c.Disks)*slackBytes
	if used := c.used() - c.emptyUse; used > most {
		return fmt.Errorf("after a vacuum the disks hold %d MiB for %d MiB of objects: want at most %d", used>>20, c.bytes()>>20, most>>20)
	}
	return nil
}

// awaitPromise waits until the map is settled and the bucket survives the failures that its policy promises.
// With fewer nodes than shards, the loss of a node takes several.
func (c *cycle) awaitPromise(ctx context.Context) error {
	nodes := c.policy.Copies - 1
	if shards := c.policy.Data + c.policy.Parity; c.policy.Data > 0 {
		nodes = c.policy.Parity / ((shards + c.Nodes - 1) / c.Nodes)
	}
	return c.until(ctx, c.patience(), "the promised tolerance returns", func(status *api.Cluster) error {
		for _, b := range status.Buckets {
			if t := b.Tolerance; t.Nodes < min(nodes, c.Nodes-1) || t.Disks < t.PromisedDisks {
				return fmt.Errorf("the tolerance is %+v: %q", t, status.Notes)
			}
		}
		return settled(status)
	})
}

// convertAndBack tries the other kind of policy twice: when copies need not fit, and when they do.
func (c *cycle) convertAndBack(ctx context.Context) error {
	own, other := c.policy, ais.Policy{Copies: c.policy.Copies}
	if own.Data == 0 {
		other.Parity = own.Copies - 1
		if other.Data = 2; !c.canCode(other) {
			other.Data = 1
		}
	}
	for _, fits := range []bool{false, true} {
		if fits {
			if err := errors.Join(c.keep(ctx, int64(c.Nodes*c.Disks)*c.DiskSize/int64(3*own.Copies)), c.reclaim(ctx)); err != nil {
				return err
			}
		}
		if err := c.convert(ctx, other, fits || own.Data == 0); err != nil {
			return err
		}
		if err := errors.Join(c.verify(ctx), c.convert(ctx, own, true)); err != nil {
			return err
		}
	}
	return c.reclaim(ctx)
}

// convert changes the policy, and waits for the conversion to end. Unless it must, it may instead say that it waits.
func (c *cycle) convert(ctx context.Context, to ais.Policy, mustEnd bool) error {
	policy := to.String()
	c.ledger.event("the policy becomes %s", policy)
	c.ledger.fault(nemesisPolicy, func(f *Fault) { f.Done++ })
	err := c.operate(ctx, func(client *api.Client) error {
		_, err := client.ChangeBucket(ctx, c.bucket, api.BucketChange{Policy: &policy})
		return err
	})
	if err != nil {
		return err
	}
	c.policy = to
	working, stalled := time.Now(), false
	err = c.await(ctx, "the conversion ends", func(client *api.Client) error {
		b, err := client.Bucket(ctx, c.bucket)
		if err != nil || !b.Converting {
			return err
		}
		jobs, err := client.Xactions(ctx, xact.Convert)
		why := ""
		for _, job := range jobs {
			if job.Ended == nil {
				why += job.Waiting + job.Why
			}
		}
		if !strings.Contains(why, "space") {
			working = time.Now()
		} else if stalled = !mustEnd && time.Since(working) > stalledAfter; stalled {
			c.ledger.event("the conversion does not fit: %s", why)
			return nil
		}
		return errors.Join(err, fmt.Errorf("it is running: %s", why))
	})
	if err != nil || stalled {
		return err
	}
	return c.tidy(ctx)
}

// replaceDisk destroys a disk, and attaches an empty one at the same path once the others have its data.
func (c *cycle) replaceDisk(ctx context.Context) error {
	if c.Disks == 1 {
		return nil
	}
	m, s := c.someNode(), &scheduler{run: c.run}
	dir := m.disk(c.random.IntN(c.Disks))
	if err := errors.Join(c.keep(ctx, c.bytes()/2), c.reclaim(ctx), c.rooms.unmount(dir), os.Remove(dir+".img")); err != nil {
		return err
	}
	c.destroyed++
	c.ledger.fault(nemesisReplace, func(f *Fault) { f.Done++ })
	err := c.await(ctx, "no slot misses the disk", func(client *api.Client) error {
		disks, err := client.Mountpaths(ctx, c.fleet.idOf(m))
		for _, d := range disks {
			if d.Path == dir && (d.State != api.StateLost || d.Missed > 0) {
				return fmt.Errorf("%+v", d)
			}
		}
		return err
	})
	if err != nil {
		return err
	}
	if err := errors.Join(s.disk(ctx, m, api.DetachMountpath, dir), c.rooms.mount(ctx, dir, c.DiskSize)); err != nil {
		return err
	}
	if err := errors.Join(s.disk(ctx, m, api.AttachMountpath, dir), c.job(ctx, api.XactionStart{Kind: xact.Resilver})); err != nil {
		return err
	}
	return c.reclaim(ctx)
}

func (c *cycle) fillAgain(ctx context.Context) error {
	if err := errors.Join(c.keep(ctx, 0), c.reclaim(ctx)); err != nil {
		return err
	}
	if err := c.fillUp(ctx); err != nil {
		return err
	}
	if float64(c.bytes()) < refillShare*float64(c.firstFill) {
		return fmt.Errorf("%d MiB fit now, and %d MiB at first", c.bytes()>>20, c.firstFill>>20)
	}
	return nil
}

func (o *Options) canCode(p ais.Policy) bool {
	shards := p.Data + p.Parity
	return shards <= o.Nodes*o.Disks && (o.Nodes == 1 || shards <= o.Nodes*p.Parity)
}

// validateCycle checks the options of a run with a DiskSize.
func (o *Options) validateCycle() error {
	if o.Policy == "" {
		o.Policy = "copies=2"
	}
	if o.Disks == 0 {
		o.Disks = 2
	}
	p, err := ais.ParsePolicy(o.Policy)
	switch {
	case err != nil:
		return err
	case o.DiskSize < diskSizeMin:
		return fmt.Errorf("disk-size: %d bytes: want at least 64MiB", o.DiskSize)
	case p.Copies < 2 || p.Copies > o.Nodes*o.Disks || !o.canCode(p):
		return fmt.Errorf("policy: %s: want one with redundancy, a disk for each copy or shard, and at most M shards on one of several nodes", p)
	case o.Devices > 0 || o.Faults > 0 || o.DataFaults > 0:
		return errors.New("disk-size: the space cycle has its own load and faults")
	}
	o.Nemeses = nil
	return nil
}
