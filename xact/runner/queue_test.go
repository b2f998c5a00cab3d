package runner

import (
	"context"
	"log/slog"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/job"
)

func TestAJobWaitsOnlyForItsOwnQueue(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := &cluster{t: t, state: control.NewMemory(control.NewView())}
		t.Cleanup(c.running.Wait)
		c.propose(control.ClusterInit{Cluster: 1, HashSeed: 1})
		c.propose(control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}})
		remotes := map[string]string{"first": "frozen/a", "second": "frozen/b", "third": "healthy/a"}
		for id, location := range remotes {
			x := c.propose(control.XactionCreate{Xaction: control.Xaction{ID: id, Kind: importbucket.Name, Parameters: map[string]string{control.RemoteParameter: location}}}).Xaction
			c.propose(control.XactionUpdate{ID: id, Revision: x.Revision, State: control.XactionAssigned, Node: 1})
		}
		r := New(Config{Node: 1, State: c.state, Places: func() int { return 1 }, Log: slog.New(slog.DiscardHandler),
			Works:    map[string]Work{importbucket.Name: func(ctx context.Context, _ *Task) error { <-ctx.Done(); return nil }},
			Describe: func(*xact.Beat) {}, Tell: func(context.Context, *xact.Beat) error { return nil }, Fence: func(context.Context, job.Pass) error { return nil }})
		c.running.Go(func() { _ = r.Run(t.Context()) })
		synctest.Wait()
		working := map[string]bool{}
		for _, report := range r.Reports() {
			working[report.ID] = report.Stage == xact.Working
		}
		if !working["third"] || working["first"] == working["second"] {
			t.Errorf("got %v, want one job of each remote at work", working)
		}
	})
}
