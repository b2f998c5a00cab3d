package thrash

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
)

const (
	formMax        = time.Minute
	firstSettleMax = 90 * time.Second
	askEvery       = 200 * time.Millisecond
)

// settings of the cluster: small volumes, so that they fill and are vacuumed; short times, so that what
// takes minutes elsewhere happens often.
var settings = [...]struct{ key, value string }{
	{"volume.size", "64MiB"}, {"cluster.lease", "4s"}, {"cluster.out_after", "15s"}, {"vacuum.min_age", "1s"},
	{"ec.idle", "5s"}, {"ec.set_size", "8MiB"}, {"ec.arrival_size", "256KiB"},
}

// form makes the cluster: the first node alone, the others join it; then the bucket.
func (r *run) form(ctx context.Context) error {
	for range r.Nodes {
		if err := r.launch(ctx, r.fleet.add()); err != nil {
			return err
		}
	}
	if err := r.until(ctx, formMax, "all nodes are alive", func(c *api.Cluster) error { return allAlive(c, r.Nodes) }); err != nil {
		return err
	}
	change := api.SettingsChange{}
	for _, s := range settings {
		change[s.key] = &s.value
	}
	if slices.ContainsFunc(diskFaults(), func(n string) bool { return slices.Contains(r.Nemeses, n) }) {
		probe := "1s" // these faults wait until the node has noticed
		change["mountpath.probe"] = &probe
	}
	if r.DiskSize == 0 { // the space cycle tests the defaults
		if err := r.operate(ctx, func(c *api.Client) error { _, err := c.ChangeConfig(ctx, change); return err }); err != nil {
			return fmt.Errorf("configure the cluster: %w", err)
		}
	}
	policy := cmp.Or(r.Policy, "copies=2")
	if slices.Contains(r.Nemeses, nemesisPack) {
		policy = "ec=2+1" // small objects have two copies until they are packed
		if r.Nodes < 3 {
			policy = "ec=1+1"
		}
	}
	err := r.operate(ctx, func(c *api.Client) error {
		_, err := c.CreateBucket(ctx, api.BucketCreate{Name: r.bucket, Policy: policy})
		return err
	})
	if err != nil && !ais.IsKind(err, ais.Exists) {
		return fmt.Errorf("create the bucket: %w", err)
	}
	// Every node must know the bucket before clients ask for it.
	for _, m := range r.fleet.members() {
		if err := r.awaitBucket(ctx, m); err != nil {
			return err
		}
	}
	// A version of ais whose maps are never settled does not move objects: then nothing here waits for it.
	r.settles = r.until(ctx, firstSettleMax, "the first map is settled", settled) == nil
	if !r.settles {
		r.ledger.note("no map was settled within %v of the start: the run does not wait for replicas to be in sync, and no node leaves or is lost", firstSettleMax)
	}
	return ctx.Err()
}

func (r *run) awaitBucket(ctx context.Context, m *member) error {
	ctx, cancel := context.WithTimeout(ctx, formMax)
	defer cancel()
	for {
		reply, err := r.client.do(ctx, m.index, &call{method: "GET", path: "/" + r.bucket, query: "list-type=2&max-keys=1"})
		if err == nil && reply.status == 200 {
			return nil
		}
		if flow.Sleep(ctx, askEvery) != nil {
			return fmt.Errorf("%s does not list the new bucket: %s, %w", m.name(), class(reply, err), errors.Join(err, ctx.Err()))
		}
	}
}

func allAlive(c *api.Cluster, want int) error {
	alive := 0
	var not []string
	for _, n := range c.Nodes {
		if n.State == "alive" {
			alive++
		} else {
			not = append(not, n.State+" "+n.Why)
		}
	}
	if alive < want {
		return fmt.Errorf("%d nodes of %d are alive; others: %s", alive, want, strings.Join(not, ", "))
	}
	return nil
}

// operator is a client of the REST API at one node.
func (r *run) operator(m *member) (*api.Client, error) {
	return api.New(api.Options{Endpoint: "http://" + m.listen(publicPort), AccessKey: r.fleet.access, Secret: r.fleet.secret})
}

// operate does something to the cluster by whichever node does it. It is not done by several where one has
// refused it for good.
func (r *run) operate(ctx context.Context, do func(*api.Client) error) error {
	last := errors.New("no node is running")
	for _, m := range r.fleet.running() {
		c, err := r.operator(m)
		if err != nil {
			return err
		}
		err = do(c)
		c.Close()
		if err == nil || !ais.IsKind(err, ais.Unavailable) || ctx.Err() != nil {
			return err
		}
		last = err
	}
	return last
}

// until asks for the state of the cluster until ok has no objection.
func (r *run) until(ctx context.Context, most time.Duration, what string, ok func(*api.Cluster) error) error {
	ctx, cancel := context.WithTimeout(ctx, most)
	defer cancel()
	rest := time.Duration(0)
	ask := func(ctx context.Context) (*api.Cluster, error) {
		_ = flow.Sleep(ctx, rest)
		began := time.Now()
		c, err := r.cluster(ctx)
		rest = restAfter(began)
		return c, err
	}
	if err := awaitCluster(ctx, 0, ask, ok); err != nil {
		return fmt.Errorf("waited %v for: %s: %w", most, what, err)
	}
	return nil
}

// restAfter is the pause after a poll. It grows with the poll's duration, so that polling does not starve a busy cluster.
func restAfter(began time.Time) time.Duration {
	return min(askEvery+10*time.Since(began), 3*time.Second)
}

// awaitCluster asks for the state of the cluster until ok has no objection, or ctx ends: then the error is the last
// objection.
func awaitCluster(ctx context.Context, every time.Duration, ask func(context.Context) (*api.Cluster, error), ok func(*api.Cluster) error) error {
	last := errors.New("not asked")
	for {
		c, err := ask(ctx)
		if err == nil {
			err = ok(c)
		}
		if err == nil {
			return nil
		}
		if ctx.Err() == nil {
			last = err
		}
		if flow.Sleep(ctx, every) != nil {
			return fmt.Errorf("the condition was not met: %w", last)
		}
	}
}

// clusterMax is how long one node may take to describe the cluster.
const clusterMax = 5 * time.Second

// cluster is the state of the cluster as some node sees it.
func (r *run) cluster(ctx context.Context) (c *api.Cluster, err error) {
	err = r.operate(ctx, func(client *api.Client) error {
		one, cancel := context.WithTimeout(ctx, clusterMax)
		defer cancel()
		c, err = client.Cluster(one)
		if one.Err() != nil && ctx.Err() == nil {
			return ais.Errorf(ais.Unavailable, "no answer: %w", err)
		}
		return err
	})
	return c, err
}

// watch tells how the map changes, so that what clients saw can be set beside it.
func (r *run) watch(ctx context.Context) {
	told := ""
	for began := time.Now(); flow.Sleep(ctx, restAfter(began)) == nil; {
		began = time.Now()
		asked := r.fleet.absences.now()
		m := new(cmap.Map)
		err := r.operate(ctx, func(c *api.Client) error {
			one, cancel := context.WithTimeout(ctx, clusterMax)
			defer cancel()
			return c.DecodeMap(one, "", m)
		})
		if err != nil {
			continue
		}
		r.endLateMaintenance(ctx, m)
		r.observeAbsences(m, asked)
		if m.Settled() == m.Version() {
			r.settledAt.Store(r.now())
		}
		if now := r.describe(m); now != told {
			r.ledger.event("%s", now)
			told = now
		}
	}
}

func (r *run) observeAbsences(m *cmap.Map, asked uint64) {
	for _, member := range r.fleet.members() {
		for _, n := range m.Nodes() {
			if n.ID.String() == r.fleet.idOf(member) {
				r.fleet.absences.observe(member.index, asked, !n.Still(), m.Settled() == m.Version())
			}
		}
	}
}

// describe is a map in a line: who is not alive, and which names of ours are not in it.
func (r *run) describe(m *cmap.Map) string {
	names := map[string]string{}
	for _, n := range r.fleet.members() {
		names[r.fleet.idOf(n)] = n.name()
	}
	var b strings.Builder
	fmt.Fprintf(&b, "map %d, settled %d, trimmed at %d", m.Version(), m.Settled(), m.Cut())
	for _, n := range m.Nodes() {
		name := names[n.ID.String()]
		if name == "" {
			name = n.ID.String()
		}
		if n.State != cmap.Alive {
			fmt.Fprintf(&b, ", %s %v", name, n.State)
		}
		delete(names, n.ID.String())
	}
	for _, id := range sortedKeys(names) {
		if id != "" {
			fmt.Fprintf(&b, ", %s is not in it", names[id])
		}
	}
	return b.String()
}
