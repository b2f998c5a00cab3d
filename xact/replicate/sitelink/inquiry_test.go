package sitelink

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/siteorder"
)

// writer is a key that may renew a receipt.
type writer struct {
	Rights
	replicate error
}

func (writer) AllowReceipt(*ais.Bucket) error          { return nil }
func (w writer) AllowSender(*ais.Bucket, string) error { return w.replicate }

// newReceiver returns a cluster and its bucket.
func newReceiver(t *testing.T) (*Receiver, *ais.Bucket) {
	state := control.NewMemory(control.NewView())
	for _, c := range []control.Command{
		control.ClusterInit{Cluster: 1, HashSeed: 1},
		control.NodeJoin{Node: cmap.Node{ID: 1, Seat: 1, Roles: ais.RoleProxy | ais.RoleTarget, Weight: 100, Epoch: 1, Versions: cmap.Versions{Command: control.Level}}},
		control.ClusterLevel{Level: control.Level},
		control.BucketCreate{Bucket: ais.Bucket{Name: "copies", Policy: "copies=1"}},
	} {
		if _, _, err := state.Propose(t.Context(), c); err != nil {
			t.Fatal(err)
		}
	}
	b, _ := state.View().Bucket("copies")
	none := func(*control.View, *ais.Bucket) (siteorder.Site, bool) { return 0, false }
	return &Receiver{View: state.View, Propose: state.Propose, Peer: none}, b
}

func TestOnlyASenderOfVersionsHoldsUpLifecycleRules(t *testing.T) {
	for _, replicate := range []error{nil, ais.Errorf(ais.Denied, "no s3:ReplicateObject")} {
		r, b := newReceiver(t)
		renewal := &Renewal{Map: r.View().Map().Version(), Serial: 1, GovernsSeconds: 1e9}
		a, err := r.Answer(t.Context(), writer{replicate: replicate}, b, Inquiry{From: 7, Renew: renewal})
		if err != nil || a.Receipt.Serial != 1 || (a.Receipt.GovernsUnix != 0) != (replicate == nil) {
			t.Errorf("with the refusal %v: got %+v, %v", replicate, a.Receipt, err)
		}
	}
}
