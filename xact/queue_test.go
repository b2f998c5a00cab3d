package xact

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/replicate"
)

func TestEachKindHasWorkerSlotsForEachRemote(t *testing.T) {
	r := newRig(t, 1)
	r.beats[1].Kinds = []string{replicate.Name, importbucket.Name, DeletePrefix}
	r.beats[1].Limits = Limits{Tasks: 1, Memory: 100 << 20}
	for _, c := range []struct {
		id, kind, remote string
		want             control.XactionState
	}{
		{"local-1", DeletePrefix, "", control.XactionAssigned},
		{"local-2", DeletePrefix, "", control.XactionPending},
		{"import-1", importbucket.Name, "frozen", control.XactionAssigned},
		{"import-2", importbucket.Name, "frozen", control.XactionPending},
		{"import-3", importbucket.Name, "healthy", control.XactionAssigned},
		{"replicate-1", replicate.Name, "frozen", control.XactionAssigned},
		{"replicate-2", replicate.Name, "frozen", control.XactionPending},
		{"replicate-3", replicate.Name, "healthy", control.XactionAssigned},
	} {
		b := r.propose(control.BucketCreate{Bucket: ais.Bucket{Name: c.id}}).Bucket
		x := control.Xaction{ID: c.id, Kind: c.kind, Scope: control.XactionScope{Bucket: b.ID}}
		switch c.kind {
		case importbucket.Name:
			x.Parameters = map[string]string{control.RemoteParameter: c.remote + "/" + c.id}
		case replicate.Name:
			r.propose(control.BucketUpdate{Bucket: b.WithReplication(c.remote + "/" + c.id)})
		}
		r.propose(control.XactionCreate{Xaction: x})
		if r.tell(); r.job(c.id).State != c.want {
			t.Errorf("%s is %s, want %s", c.id, r.job(c.id).State, c.want)
		}
	}
}
