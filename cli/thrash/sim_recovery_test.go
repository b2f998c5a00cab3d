//go:build simulation

package thrash

import (
	"cmp"
	"context"
	"encoding/xml"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/flow"
)

// recoverMax covers the longest delay of a node's return, and the rest of a job that has failed.
const recoverMax = 12 * time.Minute

// idleMax is how long a cluster without faults may take for a request or a note.
const idleMax = 3 * time.Minute

func (f *fault) recover() bool {
	f.recoverAll()
	return true
}

// recoverAll ends all faults and waits for full redundancy.
func (w *world) recoverAll() {
	w.endFaults()
	defer w.pauseClients()()
	w.awaitHealth()
}

// awaitHealth requires that full redundancy returns. The administrator only puts back what is out of service, inspects, and
// accepts what faults of several disks have left in doubt.
func (w *world) awaitHealth() {
	w.await("all nodes and disks serve", recoverMax, w.allInService)
	w.exposure.inspectDamage()
	began := time.Now()
	w.await("full redundancy returns", recoverMax, func() error {
		if time.Since(began) > idleMax {
			w.admin.acceptLosses()
		}
		return w.repaired()
	})
	w.exposure.decayed = nil
	w.exposure.mirrorLeft = false
	if w.undoLog != nil {
		w.await("the rollback completes", recoverMax, w.undoLog.followRollback)
	}
	w.exposure.exceeded = false
	w.exposure.thinned = false
	w.checker.checkAllInSync(false)
	w.checker.recovered()
	w.say("the cluster has recovered")
}

func (w *world) allInService() error {
	c, err := w.admin.status()
	if err != nil {
		return err
	}
	for _, s := range w.servers {
		i := slices.IndexFunc(c.Nodes, func(n api.Node) bool { return n.ID == s.nodeID() })
		if i < 0 {
			return fmt.Errorf("%s is not in the map", s.name())
		}
		err = errors.Join(err, w.inService(s, c.Nodes[i]))
	}
	if err != nil {
		return errors.Join(err, w.admin.idle(), fmt.Errorf("notes: %q", c.Notes))
	}
	return nil
}

// inService also undoes what came late: a command whose answer was lost, or the verdict on a disk that hung.
func (w *world) inService(s *server, n api.Node) (err error) {
	if n.State == "maintenance" {
		w.admin.activate(s)
	}
	if n.State != "alive" && !s.leaving {
		err = fmt.Errorf("%s is %s: %s", s.name(), n.State, n.Why)
	}
	for _, b := range s.bays {
		if !slices.ContainsFunc(n.Mountpaths, b.servesAs) {
			w.admin.putInService(s, b)
			err = fmt.Errorf("%s%s does not serve", s.name(), b.Dir())
		}
	}
	return err
}

func (b *bay) servesAs(m api.Mountpath) bool {
	return m.Path == b.Dir() && m.State == api.StateEnabled && m.Error == "" && m.Pool == b.pool()
}

func (w *world) repaired() error {
	if err := cmp.Or(w.admin.liftLate(), w.admin.idle(), w.allInService()); err != nil {
		return err
	}
	return w.repairDone()
}

func (w *world) repairDone() error {
	c, err := w.admin.status()
	if err != nil {
		return err
	}
	if c.Repair == nil || !c.Repair.Done {
		return fmt.Errorf("the repair is not done: %+v: %s: %q", c.Repair, describeUsage(c.Nodes), c.Notes)
	}
	return w.protected(c)
}

func describeUsage(nodes []api.Node) (text string) {
	for _, n := range nodes {
		text += " " + n.ID
		for _, m := range n.Mountpaths {
			text += fmt.Sprintf(" %s=%dMiB", m.Path, m.Used>>20)
		}
	}
	return "used" + text
}

// checkRedundancy requires that conversions end, and that every copy and shard is intact and in its place.
func (w *world) checkRedundancy() {
	w.await("the shares return", recoverMax, w.sharesRestored)
	w.await("the conversions end", recoverMax, w.converted)
	w.await("the deep audit passes", recoverMax, func() error { return w.admin.doWithin(time.Minute, auditDeeply) })
	w.checker.checkAllInSync(true)
	w.say("the audit has passed")
}

func auditDeeply(ctx context.Context, c *api.Client) error {
	audit, err := c.Audit(ctx, true)
	if err == nil && !audit.Proven {
		err = fmt.Errorf("%+v", audit.Findings)
	}
	return err
}

func (w *world) converted() error {
	return w.admin.do(func(ctx context.Context, c *api.Client) error {
		buckets, err := c.Buckets(ctx)
		for _, b := range buckets {
			if b.Converting {
				return fmt.Errorf("%s does not follow %s yet", b.Name, b.Policy)
			}
		}
		return err
	})
}

// checkGarbage deletes everything, and requires that the space returns without a command.
func (w *world) checkGarbage() {
	w.emptying.Store(true)
	w.await("everything is deleted", idleMax, w.deleteEverything)
	if w.undoLog != nil {
		w.undoLog.empty()
	}
	w.await("the space returns", recoverMax, w.spaceReturned)
	for _, s := range w.targets() { // so little data does not fill the open volumes, but a restart seals them
		s.kill()
		s.start()
	}
	if w.shape.allowsLiveCopy() {
		w.outwaitKeptFiles()
	}
	w.await("the deleted values leave the disks", recoverMax, w.valuesGone)
}

// outwaitKeptFiles gives a sole node the time to empty files, and switches it off for as long as it keeps those. It does
// so repeatedly, because one wait may have to end before another begins.
func (w *world) outwaitKeptFiles() {
	for range 3 {
		w.wait(5 * time.Second)
		if w.valuesGone() == nil {
			return
		}
		w.servers[0].shutDown()
		w.processes.Wait()
		must(flow.Sleep(w.ctx, copyTimeOver))
		w.servers[0].start()
	}
}

// valuesGone allows for the few that lie in volumes with too little garbage for a vacuum.
func (w *world) valuesGone() error {
	for _, s := range w.servers {
		for _, b := range s.bays {
			var left int64
			for _, records := range payloads(b) {
				left += records[0].size
			}
			if left > 128<<10 {
				return fmt.Errorf("%s%s still has %d bytes of them", s.name(), b.Dir(), left)
			}
		}
	}
	return nil
}

// emptyBytes is what an empty disk may use for its index and its open volumes, which are not vacuumed.
const emptyBytes = 5 << 20

func (w *world) spaceReturned() error {
	c, err := w.admin.status()
	if err != nil {
		return err
	}
	for _, n := range c.Nodes {
		if n.Shards != nil && n.Shards.Shards > 0 {
			return fmt.Errorf("node %s has %d shards; the disks have %v", n.ID, n.Shards.Shards, w.shardFiles())
		}
		for _, m := range n.Mountpaths {
			if m.Used-m.WaitingBytes > emptyBytes {
				return fmt.Errorf("node %s uses %d bytes of %s", n.ID, m.Used, m.Path)
			}
		}
	}
	return nil
}

func (w *world) shardFiles() (files []string) {
	for _, s := range w.servers {
		for _, b := range s.bays {
			for _, file := range shardsOn(b) {
				files = append(files, s.name()+file)
			}
		}
	}
	return files
}

func (w *world) abortUploads(bucket string) error {
	r, err := w.send(&call{method: http.MethodGet, path: "/" + bucket, query: "uploads="})
	if err != nil {
		return err
	}
	var open struct {
		Upload []struct {
			Key string
			ID  string `xml:"UploadId"`
		}
	}
	must(xml.Unmarshal(r.body, &open))
	for _, u := range open.Upload {
		_, failure := w.send(&call{method: http.MethodDelete, path: "/" + bucket + "/" + u.Key, query: "uploadId=" + url.QueryEscape(u.ID)})
		err = cmp.Or(err, failure)
	}
	return err
}

func (w *world) deleteEverything() error {
	err := w.abortUploads(w.bucket)
	if w.large != nil {
		err = cmp.Or(err, w.abortUploads(largeBucket))
	}
	send := func(k *call) {
		_, failure := w.send(k)
		err = cmp.Or(err, failure)
	}
	for name := range w.names.every() {
		send(&call{method: http.MethodDelete, path: "/" + w.bucket + "/" + name})
	}
	for i := range w.bulkObjects {
		send(&call{method: http.MethodDelete, path: fmt.Sprint("/", bulkBucket, "/", i)})
	}
	for _, log := range w.objectLogs() {
		versions, failure := log.list()
		err = cmp.Or(err, failure)
		for v := range versions {
			send(log.call(http.MethodDelete, v))
		}
	}
	return err
}
