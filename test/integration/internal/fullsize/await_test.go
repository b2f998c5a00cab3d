package fullsize

import (
	"cmp"
	"crypto/rand"
	"fmt"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
)

// await repeats a check until it succeeds. It asks less often the longer the check takes, since that costs the nodes time.
func (c *cluster) await(t testing.TB, what string, check func() error) {
	t.Helper()
	deadline := time.Now().Add(patience)
	for {
		began := time.Now()
		err := check()
		if err == nil {
			return
		}
		if time.Now().After(deadline) {
			t.Fatalf("timed out waiting for %s: %v", what, err)
		}
		for _, n := range c.nodes {
			if strings.Contains(n.log(), "a shard is damaged") {
				t.Fatalf("%s has read a generated shard, so waiting for %s is in vain: %v", n.host(), what, err)
			}
		}
		<-time.After(max(pollInterval, min(time.Since(began), time.Second)))
	}
}

// awaitSettled waits until the map has every running process, and all replicas are in sync under it.
func (c *cluster) awaitSettled(t testing.TB) {
	c.await(t, "the map to settle", func() error {
		m := new(cmap.Map)
		err := c.api().DecodeMap(t.Context(), "", m)
		if err != nil {
			return err
		}
		for _, n := range c.nodes {
			disk := n.identity(t)
			known, ok := m.Node(disk.node())
			if !ok || known.State != cmap.Alive || known.Epoch != disk.Epoch {
				return fmt.Errorf("the map lacks the process of %s", n.host())
			}
		}
		if !m.Exact() || m.Settled() != m.Version() {
			return fmt.Errorf("map %d is the newest, and map %d is settled", m.Version(), m.Settled())
		}
		return nil
	})
}

func (c *cluster) awaitDown(t testing.TB, n *node) {
	c.await(t, n.host()+" to be down", func() error {
		m := new(cmap.Map)
		err := c.api().DecodeMap(t.Context(), "", m)
		if err != nil {
			return err
		}
		if known, ok := m.Node(n.identity(t).node()); !ok || known.State != cmap.Down {
			return fmt.Errorf("it is not down in map %d", m.Version())
		}
		return nil
	})
}

// awaitInSync also waits until all shards are known to be in place.
func (c *cluster) awaitInSync(t testing.TB) {
	c.awaitSettled(t)
	c.await(t, "full redundancy", func() error { return c.status(t, c.nodes[0]) })
}

// status asks a node for the status, and returns an error unless the cluster is healthy.
func (c *cluster) status(t testing.TB, via *node) error {
	status, err := via.api.Cluster(t.Context())
	if err != nil {
		return err
	}
	if status.State != client.StateOK || status.Repair == nil || !status.Repair.Done {
		return fmt.Errorf("the cluster is %s, with the repair %+v: %q", status.State, status.Repair, status.Notes)
	}
	return nil
}

// okToStop asks a node whether another may stop, and returns an error unless it may.
func (c *cluster) okToStop(t testing.TB, via *node) error {
	id := c.last().identity(t).node()
	check, err := via.api.OKToStop(t.Context(), client.StopQuery{Nodes: []string{id.String()}})
	if err != nil {
		return err
	}
	if !check.OK {
		return fmt.Errorf("stopping a node is %s: %q", check.Verdict, check.Reasons)
	}
	return nil
}

// runJob starts a job and waits for its success.
func (c *cluster) runJob(t testing.TB, kind, bucket string) {
	c.run(t, client.XactionStart{Kind: kind, Bucket: bucket})
}

// vacuumVolumes has each disk vacuumed by itself, which leaves the coded sets alone.
func (c *cluster) vacuumVolumes(t testing.TB) {
	for _, n := range c.nodes {
		disk := n.identity(t)
		scope := map[string]string{"target": disk.node().String(), "mountpath": disk.Mountpath.String()}
		c.run(t, client.XactionStart{Kind: "vacuum", Parameters: scope})
	}
}

func (c *cluster) run(t testing.TB, start client.XactionStart) {
	kind := start.Kind
	start.Key = rand.Text()
	job, err := c.api().StartXaction(t.Context(), start)
	must(t, err)
	id := job.ID
	c.await(t, "the job "+kind, func() error {
		job, err = c.api().Xaction(t.Context(), id)
		if err != nil || job.Ended != nil && job.DuplicateOf == "" {
			return err
		}
		id = cmp.Or(job.DuplicateOf, id) // a pending job may still become a duplicate
		return fmt.Errorf("it is %s: %s", job.State, job.Waiting)
	})
	if job.State != "completed" {
		t.Fatalf("the job %s is %s: %s", kind, job.State, job.Error)
	}
}

// awaitCalm lets the work that follows a change end. Nodes that never rest get five seconds.
func (c *cluster) awaitCalm(t testing.TB) {
	c.await(t, "all jobs to end", func() error {
		jobs, err := c.api().Xactions(t.Context(), "")
		for _, job := range jobs {
			if job.Ended == nil {
				return fmt.Errorf("the job %s is %s: %s", job.Kind, job.State, job.Waiting)
			}
		}
		return err
	})
	const coresOfCalmNode = 0.06
	for range 10 {
		spent := c.measure(t, func() { <-time.After(time.Second / 2) })
		if spent.cores() < coresOfCalmNode*float64(len(c.nodes)) {
			return
		}
	}
}
