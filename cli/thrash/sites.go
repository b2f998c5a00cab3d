package thrash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"math/rand/v2"
	"path/filepath"
	"slices"
	"sync"
	"syscall"
	"time"

	apiclient "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

const (
	siteNodesMax    = nodesMax / 2 // the sites share one range of ports
	plainBucket     = "plain"
	versionedBucket = "versioned"
)

func pairedBuckets() []string { return []string{plainBucket, versionedBucket} }

// site is one of two clusters that replicate to each other.
type site struct {
	*run
	name string
	link *siteLink // by which the other site reaches it
}

// sitePair is a run with writers at two sites.
type sitePair struct {
	*run
	sites  [2]*site
	record *siteRecord
}

// validateSites checks the options of a run with TwoSites.
func (o *Options) validateSites() error {
	known := []string{nemesisKill, nemesisPartition}
	if slices.Contains(o.Nemeses, "all") {
		o.Nemeses = known
	}
	switch {
	case o.Nodes > siteNodesMax || o.Clients < 2:
		return fmt.Errorf("two-sites: want at most %d nodes, and at least 2 clients", siteNodesMax)
	case o.DiskSize != 0 || o.Devices > 0 || o.Settle > 0:
		return errors.New("two-sites: it cannot be combined with disk-size, devices or settle")
	case slices.ContainsFunc(o.Nemeses, func(n string) bool { return !slices.Contains(known, n) }):
		return fmt.Errorf("two-sites: want only the nemeses %v", known)
	}
	return nil
}

func (r *run) twoSites(ctx context.Context) (err error) {
	p := &sitePair{run: r, record: newSiteRecord()}
	for i, name := range []string{"east", "west"} {
		s := &site{name: name, run: &run{Options: r.Options, number: r.number, clock: r.clock, ledger: r.ledger, bucket: plainBucket}}
		s.Dir = filepath.Join(r.Dir, name)
		s.fleet = newFleet(r.Program, s.Dir)
		s.fleet.disks, s.fleet.base = r.Disks, r.fleet.base+i*siteNodesMax*portsPerNode
		defer s.fleet.stopAll(ctx)
		s.client = newClient(s.fleet.access, s.fleet.secret, s.fleet.address)
		defer s.client.close()
		if err := s.form(ctx); err != nil {
			return err
		}
		if s.link, err = openSiteLink(ctx, s.fleet); err != nil {
			return err
		}
		defer s.link.close()
		p.sites[i] = s
	}
	if err := p.pair(ctx); err != nil {
		return fmt.Errorf("pair the sites: %w", err)
	}
	if err = p.storm(ctx); err == nil {
		err = p.judge(ctx)
	}
	if err != nil && ctx.Err() == nil {
		r.ledger.violation(&Violation{Kind: Unhealed, Message: err.Error()})
	}
	r.ledger.line(lineEvery)
	return ctx.Err()
}

func (p *sitePair) pair(ctx context.Context) (err error) {
	for i, s := range p.sites {
		to := p.sites[1-i]
		err = errors.Join(err, s.operate(ctx, func(c *apiclient.Client) error {
			_, remote := c.CreateRemote(ctx, apiclient.RemoteCreate{Name: "other", URL: to.link.url, AccessKey: to.fleet.access, SecretKey: to.fleet.secret})
			_, created := c.CreateBucket(ctx, apiclient.BucketCreate{Name: versionedBucket, Policy: "copies=2"})
			_, changed := c.ChangeBucket(ctx, versionedBucket, apiclient.BucketChange{Versioning: new("enabled")})
			return errors.Join(remote, created, changed)
		}))
	}
	for _, s := range p.sites {
		for _, bucket := range pairedBuckets() {
			err = errors.Join(err, s.operate(ctx, func(c *apiclient.Client) error {
				_, err := c.ChangeBucket(ctx, bucket, apiclient.BucketChange{Replicate: new("other/" + bucket)})
				return err
			}))
		}
	}
	return err
}

// storm runs the writers. Each kind of fault has its own schedule at each site, so that faults overlap.
func (p *sitePair) storm(ctx context.Context) error {
	load, end := context.WithCancelCause(ctx)
	var all sync.WaitGroup
	all.Go(func() { p.tell(load) })
	for i := range p.Clients {
		all.Go(func() { newSiteWriter(p.sites[i%2], p.record, i+1).work(load, ctx) })
	}
	for i, s := range p.sites {
		for k, nemesis := range slices.Compact(slices.Sorted(slices.Values(p.Nemeses))) {
			all.Go(func() { end(s.disturb(load, ctx, nemesis, rand.New(rand.NewPCG(p.Seed, ^uint64(2*k+i))))) })
		}
	}
	(&scheduler{run: p.run, rooms: &p.rooms}).awaitFaults(load)
	err := context.Cause(load)
	end(nil)
	all.Wait()
	p.ledger.requireFired(&p.Options)
	return err
}

// disturb repeats one kind of fault until the load ends. The pauses are long enough for replication to resume.
func (s *site) disturb(load, whole context.Context, nemesis string, random *rand.Rand) error {
	upTo := func(most time.Duration) time.Duration { return time.Duration(random.Int64N(int64(most))) }
	for flow.Sleep(load, upTo(cmp.Or(s.Gap, time.Minute))) == nil {
		span := upTo(cmp.Or(s.Span, 20*time.Second))
		s.ledger.fault(nemesis, func(f *Fault) { f.Done++ })
		if nemesis == nemesisPartition {
			how := []linkFault{losesRequests, losesReplies, deliversLate}[random.IntN(3)]
			s.ledger.event("the link to %s %s for %v", s.name, how, round(span))
			s.link.fault.Store(how)
			_ = flow.Sleep(load, span)
			s.link.fault.Store(linkWorks)
			continue
		}
		m := s.fleet.members()[random.IntN(s.Nodes)]
		s.reportDied()
		s.ledger.event("kill -9 %s of %s, for %v", m.name(), s.name, round(span))
		s.fleet.end(whole, m, syscall.SIGKILL, time.Minute)
		_ = flow.Sleep(load, span)
		if err := s.heal(whole); err != nil {
			return err
		}
	}
	return nil
}

// judge compares the sites as soon as both say that they are synced. It starts no job: they must get there by themselves.
func (p *sitePair) judge(ctx context.Context) (err error) {
	for _, s := range p.sites {
		s.reportDied()
		if err := errors.Join(s.heal(ctx), s.awaitSettled(ctx)); err != nil {
			return fmt.Errorf("%s: %w", s.name, err)
		}
		s.link.awaitLate(ctx)
	}
	for _, s := range p.sites {
		if err := s.until(ctx, settleMax, s.name+" is synced", func(*apiclient.Cluster) error { return s.synced(ctx) }); err != nil {
			return err
		}
		p.ledger.event("%s is synced", s.name)
	}
	var contents [2]siteContent
	for i, s := range p.sites {
		if contents[i], err = s.content(ctx); err != nil {
			return fmt.Errorf("read %s: %w", s.name, err)
		}
		s.audit(ctx)
		s.reportDied()
	}
	for _, v := range p.record.check(contents) {
		p.ledger.violation(&v)
	}
	p.ledger.mu.Lock()
	defer p.ledger.mu.Unlock()
	p.ledger.mu.report.Keys, p.ledger.mu.report.Checked = len(p.record.keys), len(p.record.keys)
	return nil
}

func (s *site) synced(ctx context.Context) error {
	return s.operate(ctx, func(c *apiclient.Client) error {
		for _, bucket := range pairedBuckets() {
			if status, err := c.Replication(ctx, bucket); err != nil {
				return err
			} else if status.State != "synced" {
				return fmt.Errorf("%+v", *status)
			}
		}
		return nil
	})
}
