package shardservice

import (
	"context"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/mountpath/stripe"
	"github.com/ais/ais/mountpath/volume"
)

const (
	rowsLeast    = 4         // of a body that is striped: the last row may be mostly padding
	receiveLeast = 256 << 10 // bytes from which on a hop of the body costs more than the call that commits it
)

// Coded implements target.Options.Coded.
func (s *Service) Coded(bucket ais.BucketID) bool {
	view := s.State.View()
	b, ok := view.BucketByID(bucket)
	return ok && view.Policy(b).Data > 0
}

// Coding implements target.Options.Coding.
func (s *Service) Coding(bucket ais.BucketID, size int64) *volume.Coding {
	config := s.State.Config()
	if least := config.Get(control.ECArrivalSize).Size(); least == 0 || size < least {
		return nil
	}
	policy := arrivalPolicy(s.State.View(), bucket)
	if policy.Data == 0 || size < int64(policy.Data)*rowsLeast*stripe.Block {
		return nil
	}
	since := s.since()
	return &volume.Coding{Size: size, Data: policy.Data, SetSize: config.Get(control.ECSetSize).Size(),
		Current: func() bool { // the pins of a node that was marked out meanwhile did not count
			return s.State.Lease() == nil && s.since() == since && arrivalPolicy(s.State.View(), bucket) == policy
		},
		Open: func(ctx context.Context, bytes int64) (volume.Stripe, error) {
			// No extent is in a volume yet, so a wait keeps none from being sealed and coded.
			if err := s.Admission.await(ctx, bucket, bytes/int64(policy.Data)); err != nil {
				return nil, err
			}
			w, err := s.openStripe(ctx, policy, bytes, size)
			if err != nil {
				s.Log.Debug("an upload is replicated, and erasure-coded later", "bucket", bucket, "err", err)
				return nil, err
			}
			return w, nil
		}}
}

// since returns the map version from which on this node has had its state.
func (s *Service) since() ais.MapVersion {
	if self, ok := s.State.Map().Node(s.State.Self()); ok {
		return self.Since
	}
	return 0
}

// Receives implements target.Options.Receives.
func (s *Service) Receives(bucket, key string, size int64) bool {
	return s.ReceivesAt(s.State.Self(), bucket, key, size)
}

// ReceivesAt implements proxy.Config.Receives. A body that is neither coded nor stored on that node gains nothing, and
// only the home can apply a quota.
func (s *Service) ReceivesAt(id ais.NodeID, bucket, key string, size int64) bool {
	if size <= ais.InlineMax || id == s.State.Self() && s.Disks == nil {
		return false
	}
	view := s.State.View()
	b, ok := view.Bucket(bucket)
	node, known := view.Map().Node(id)
	if !ok || !known || node.State != cmap.Alive || b.Quota() != (ais.Quota{}) || view.LimitedOwner(b) != nil || b.Cached() {
		return false
	}
	slot := cmap.SlotOf(uint64(view.Cluster().HashSeed), b.ID, key)
	return s.Coding(b.ID, size) != nil || size >= receiveLeast && slices.Contains(view.Map().Group(slot, view.Copies(b)), id)
}

// arrivalPolicy returns the zero policy while bodies of a bucket must be replicated. During a conversion its entries
// may not have the copies yet that the code needs.
func arrivalPolicy(view *control.View, bucket ais.BucketID) ais.Policy {
	b, ok := view.BucketByID(bucket)
	if !ok || view.Converting(b) {
		return ais.Policy{}
	}
	return view.Policy(b)
}

// mayRefer implements erasure.Options.MayRefer. The writer of a stripe refers to it before any replica does.
func (s *Service) mayRefer(ctx context.Context, m *cmap.Map, away []ais.NodeID, set ais.SetID, size int64) (bool, error) {
	expected := slices.DeleteFunc(slices.Clone(away), func(id ais.NodeID) bool { n, ok := m.Node(id); return ok && n.State == cmap.Out })
	if may, err := writerAway(s.Reader(ctx), set, expected); may || err != nil {
		return true, err
	}
	return s.Rules.MayRefer(ctx, m, away, set, size)
}

func writerAway(shards volume.Shards, set ais.SetID, away []ais.NodeID) (bool, error) {
	writer, err := volume.StripeWriter(shards, set)
	return slices.Contains(away, writer), err
}
