package warnings

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"reflect"
	"slices"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/test/nodetest"
)

func TestIdentity(t *testing.T) {
	groups := [][]string{ // the warnings of one group are the same
		{"bucket 2024 survives the loss of 0 nodes or 1 disk; copies=3 promises 2", "bucket 2024 survives the loss of 1 node or 2 disks; copies=3 promises 1"},
		{"bucket 2025 survives the loss of 0 nodes or 1 disk; copies=3 promises 2"},
		{"bucket log is over quota, with 11 of 10 bytes: writes are refused", "bucket log is over quota, with 1200 of 10 bytes: writes are refused"},
		{"bucket logs is over quota, with 11 of 10 bytes: writes are refused"},
		{"node 0000000000000001 is alive and does not answer: refused", "node 0000000000000001 is alive and does not answer: timeout"},
		{"node 0000000000000002 is alive and does not answer: refused"},
		{"rebalance g4 is running: 3%, 1 slot lacking; it waits", "rebalance g4 is running: 90%, 9 slots lacking, until 2027-01-05T10:00:00Z at this rate"},
		{"writes to 1 bucket are refused. Start it", "writes to 2 buckets are refused. Enable it"},
		{"the replication of bucket b is failing, with a lag of 1m2.5s: see", "the replication of bucket b is failing, with a lag of 2h0m0s: see"},
		{"events for a have failed since 2027-01-05T10:00:00Z, (1 waiting)", "events for a have failed since 2027-01-05T11:00:00Z, (20 waiting)"},
		{"2 disks in all, so an object has 2 copies", "1 disk in all, so an object has 1 copy"},
		{"they lack about 1.5GiB. Add disks", "they lack about 900MiB. Add disks"},
		{"mountpath /d1 of node 1 has work waiting for space: 3MiB. Add a disk", "mountpath /d1 of node 1 has work waiting for space: vacuum. Add a disk"},
		{"mountpath /d2 of node 1 has work waiting for space: 3MiB. Add a disk"},
		{"mountpath /d1 of node 1 refuses writes: it is full", "mountpath /d1 of node 1 refuses writes: it is full, like 2 other disks"},
		{"node 8 (h:1) is down: released its lease", "node 8 (h:1) is down. It went down at 2027-01-05 10:00:00 UTC. Start the node"},
	}
	seen := map[string]bool{}
	for _, group := range groups {
		id := identity(group[0])
		if other := identity(group[len(group)-1]); seen[id] || other != id {
			t.Errorf("%q: got the identities %q and %q, want one that no other group has", group, id, other)
		}
		seen[id] = true
	}
}

// rig is a status, and a broker that receives its changes.
type rig struct {
	t       *testing.T
	cluster *nodetest.Cluster
	sender  *notify.Sender
	stop    func()

	mu       sync.Mutex
	status   api.Cluster
	down     bool
	received []string
}

func (r *rig) Publish(_ context.Context, batch []notify.Message) []error {
	r.mu.Lock()
	defer r.mu.Unlock()
	if r.down {
		return []error{fmt.Errorf("connection refused")}
	}
	var m message
	err := json.Unmarshal(batch[0].Body, &m)
	r.received = append(r.received, fmt.Sprintf("+%v -%v =%d", m.Began, m.Ended, len(m.Warnings)))
	return []error{err}
}

func (r *rig) Close() {}

func (r *rig) suspended() bool {
	return r.cluster.Nodes[0].State.Config().Get(control.RemoteReadOnly).Bool()
}

func (r *rig) elect(node int) {
	r.stop()
	ctx, cancel := context.WithCancel(r.t.Context())
	log := slog.New(slog.DiscardHandler)
	w := Watcher{State: r.cluster.Nodes[node].State, Log: log, Suspended: r.suspended, Status: func(context.Context) *api.Cluster {
		r.mu.Lock()
		defer r.mu.Unlock()
		return new(r.status)
	}}
	r.sender = notify.NewSender(notify.SenderConfig{Log: log, Webhooks: func() []notify.Webhook { return nil },
		Brokers: func() []notify.Broker {
			return []notify.Broker{{Name: "ops", Kind: notify.NATS}, {Name: "other", Kind: notify.NATS}}
		},
		Publisher: func(notify.Broker) notify.Publisher { return r }})
	var running sync.WaitGroup
	running.Go(func() { w.Run(ctx) })
	running.Go(func() { r.sender.RunQueue(ctx, Label, w) })
	r.stop = func() {
		cancel()
		running.Wait()
	}
}

// after changes something, and compares what is received in the time that follows.
func (r *rig) after(change func(), wait time.Duration, want ...string) {
	r.t.Helper()
	r.mu.Lock()
	change()
	r.mu.Unlock()
	<-time.After(wait)
	r.mu.Lock()
	defer r.mu.Unlock()
	if !slices.Equal(r.received, want) {
		r.t.Errorf("got %q, want %q", r.received, want)
	}
	r.received = nil
}

func (r *rig) notes(all ...string) func() {
	return func() {
		r.status.Health = &api.Health{}
		for _, text := range all {
			r.status.Health.Notes = append(r.status.Health.Notes, api.Note{Text: text})
		}
	}
}

func (r *rig) receiver(name string) func() {
	return func() { r.cluster.Apply(control.ConfigSet{Values: map[string]string{"notify.status": name}}) }
}

func (r *rig) wantFailure(part string) {
	r.t.Helper()
	got := ""
	r.sender.Each(func(_ string, c *notify.Counts) {
		if f := c.Failure(); f != nil {
			got = f.Err.Error()
		}
	})
	if !strings.Contains(got, part) || part == "" && got != "" {
		r.t.Errorf("got the failure %q, want %q", got, part)
	}
}

func TestEachChangeIsSentOnce(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long = time.Minute
		r := &rig{t: t, cluster: nodetest.New(t, 2), stop: func() {}}
		r.elect(0)
		defer func() { r.stop() }()
		r.after(r.notes("1 disk is slow"), long)
		r.after(r.receiver("ops"), long, "+[1 disk is slow] -[] =1")
		r.after(r.notes("2 disks are slow"), long)
		r.after(r.notes("a passing note"), pauseMin-time.Second)
		r.after(r.notes("3 disks are slow", "events for notify.status have failed since"), long)
		r.elect(1)
		r.after(func() {}, long)
		r.after(r.notes("3 disks are slow", "node 8 (h:1) is down"), long, "+[node 8 (h:1) is down] -[] =2")

		r.after(func() { r.down = true }, 0)
		r.after(r.notes("3 disks are slow"), long)
		r.after(r.notes("it is full"), long)
		r.wantFailure("connection refused")
		r.elect(0)
		r.after(r.notes(), long)
		r.after(func() { r.down = false }, long, "+[] -[node 8 (h:1) is down] =1", "+[it is full] -[3 disks are slow] =1", "+[] -[it is full] =0")
		r.wantFailure("")

		r.after(r.notes("it is full"), long, "+[it is full] -[] =1")
		r.after(r.receiver("other"), long, "+[it is full] -[] =1")
		r.after(r.receiver("removed"), long)
		r.wantFailure("removed is neither")
		r.after(r.receiver(""), long)
		r.wantFailure("")
		if n := r.cluster.Nodes[0].State.View().Notices(); len(n.Waiting)+len(n.Warnings) > 0 {
			t.Errorf("without a receiver the state keeps %+v", n)
		}
	})
}

func TestASuspendedClusterSaysOnlyThat(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const long = time.Minute
		r := &rig{t: t, cluster: nodetest.New(t, 2), stop: func() {}, down: true}
		suspend := func(value string) func() {
			return func() { r.cluster.Apply(control.ConfigSet{Values: map[string]string{"remote.read_only": value}}) }
		}
		r.notes()()
		r.elect(0)
		defer func() { r.stop() }()
		r.after(r.receiver("ops"), long)
		r.after(r.notes("it is full"), long) // the message waits in the backup
		r.after(suspend("true"), long)
		r.after(func() { r.down = false }, 2*long, "+["+suspension+"] -[] =2")
		r.after(r.notes("1 disk is slow"), long)
		r.elect(1)
		r.after(func() {}, long)
		r.after(suspend("false"), long, "+[1 disk is slow] -[it is full "+suspension+"] =1")
	})
}

func TestTheLargestChangeFitsIntoACommand(t *testing.T) {
	r := &rig{cluster: nodetest.New(t, 1)}
	r.receiver("ops")()
	w := Watcher{State: r.cluster.Nodes[0].State, Suspended: r.suspended, Status: func(context.Context) *api.Cluster { return &r.status }}
	var last *look
	for _, round := range "aaabb" {
		var texts []string
		for i := range 1000 {
			texts = append(texts, fmt.Sprintf("bucket %c%d ", round, i)+strings.Repeat(`a "name" `, 100))
		}
		r.notes(texts...)()
		var err error
		if last, err = w.step(t.Context(), last); err != nil {
			t.Fatal(err)
		}
	}
	if _, _, waiting := w.First(); waiting != 2 {
		t.Errorf("got %d messages, want 2", waiting)
	}
}

func TestAMessageHasTheCodesAndWholeCommands(t *testing.T) {
	steps := []api.Step{{Text: "Start it"}, {Text: "Or remove it", Command: "ais cluster decommission " + strings.Repeat("8", warningMax)}}
	status := &api.Cluster{Health: &api.Health{Severity: api.SeverityWarning, Notes: []api.Note{{Code: "node-down", Text: "node 8 is down", Steps: steps}}}}
	m := change(nil, lookAt(status), lookAt(status))
	m.describe(status, 1, time.Now())
	if want := []string{"node 8 is down. Start it"}; !slices.Equal(m.Began, want) || !reflect.DeepEqual(&m.Health, status.Health) {
		t.Errorf("got %q and %+v, want %q and the status's health", m.Began, m.Health, want)
	}
}
