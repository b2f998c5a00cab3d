package quota

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
)

var usageMethod = rpc.Method[query, share]{Path: "/target/usage"}

// Route returns what other nodes call on a target.
func (m *Meter) Route() rpc.Route {
	return usageMethod.Handle(func(ctx context.Context, _ ais.NodeID, in query) (out share, err error) {
		q := &target.UsageQuery{Map: ais.MapVersion(in.Map), Copies: in.Copies, Source: target.UsageSource(in.Source)}
		for _, id := range in.Buckets {
			q.Buckets = append(q.Buckets, ais.BucketID(id))
		}
		if q.Slots, err = readSlots(in.Slots); err != nil {
			return out, err
		}
		s, err := m.Own(ctx, q)
		if err != nil {
			return out, err
		}
		for _, u := range s.Buckets {
			out.Buckets = append(out.Buckets, countsOf(u))
		}
		out.Missing = encodeSlots(&s.Missing)
		return out, nil
	})
}

// ask sends a query to one target.
func (m *Meter) ask(ctx context.Context, to ais.NodeID, q *target.UsageQuery) (*target.UsageShare, error) {
	ctx, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	if to == m.State.Self() {
		return m.Own(ctx, q)
	}
	request := query{Map: uint64(q.Map), Copies: q.Copies, Source: uint8(q.Source), Slots: encodeSlots(q.Slots)}
	for _, id := range q.Buckets {
		request.Buckets = append(request.Buckets, uint64(id))
	}
	reply, err := usageMethod.Call(ctx, m.Network, to, request)
	if err != nil {
		return nil, err
	}
	missing, err := readSlots(reply.Missing)
	if err != nil || len(reply.Buckets) != len(q.Buckets) {
		return nil, ais.Errorf(ais.Internal, "malformed usage reply from node %s", to)
	}
	s := &target.UsageShare{Missing: *missing}
	for _, c := range reply.Buckets {
		s.Buckets = append(s.Buckets, c.usage())
	}
	return s, nil
}

func countsOf(u ais.BucketUsage) counts {
	return counts{u.Objects, u.Versions, u.DeleteMarkers, u.Bytes, u.UploadBytes, u.ReleasedBytes, u.SavedBytes, u.Incomplete}
}

func (c counts) usage() ais.BucketUsage {
	u := ais.Usage{Objects: c.Objects, Versions: c.Versions, DeleteMarkers: c.DeleteMarkers, Bytes: c.Bytes, UploadBytes: c.UploadBytes,
		ReleasedBytes: c.ReleasedBytes, SavedBytes: c.SavedBytes}
	return ais.BucketUsage{Usage: u, Incomplete: c.Incomplete}
}

// encodeSlots returns no bytes for an empty set, which is the usual one.
func encodeSlots(s *ais.SlotSet) []byte {
	if s == nil || s.Count() == 0 {
		return nil
	}
	return s.AppendTo(nil)
}

func readSlots(b []byte) (*ais.SlotSet, error) {
	if len(b) == 0 {
		return &ais.SlotSet{}, nil
	}
	return ais.ReadSlotSet(b)
}
