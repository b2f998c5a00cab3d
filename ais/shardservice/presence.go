package shardservice

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/nodenet"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/erasure/reclaim"
)

var presenceCall = rpc.Method[question, answers]{Path: "/reclaim/presence", Rule: rpc.Rule{Roles: ais.RoleTarget, MaxBytes: 1 << 20, InFlight: 256}}

const presenceTimeout = 30 * time.Second

// Serve adds the routes that other nodes call.
func (s *Service) Serve(m *transport.Mux) {
	s.Sets.Serve(m, s.State.CheckMember)
	nodenet.Serve(m, s.State.CheckMember, presenceCall.Handle(func(_ context.Context, _ ais.NodeID, q question) (answers, error) { return s.answer(q) }))
	nodenet.Serve(m, s.State.CheckMember, noticeCall.Handle(s.Admission.serveNotice))
}

// ask implements reclaim.Rules.Ask.
func (s *Service) ask(ctx context.Context, id ais.NodeID, under ais.MapVersion, copies int, records []volume.Packed) ([]byte, error) {
	q := question{Map: uint64(under), Copies: copies}
	for _, x := range records {
		q.Records = append(q.Records, record{uint16(x.Slot), x.Reference})
	}
	if id == s.State.Self() {
		reply, err := s.answer(q)
		return reply.Records, err
	}
	ctx, cancel := context.WithTimeout(ctx, presenceTimeout)
	defer cancel()
	reply, err := presenceCall.Call(ctx, s.Network.ByID(), id, q)
	return reply.Records, err
}

func (s *Service) answer(q question) (reply answers, err error) {
	if q.Copies < 1 || q.Copies > ais.CopiesMax {
		return reply, ais.Errorf(ais.Invalid, "invalid copy count %d", q.Copies)
	}
	t, err := s.Target()
	if err != nil {
		return reply, err
	}
	for _, x := range q.Records {
		stores, inSync := t.Replicas(ais.MapVersion(q.Map), ais.Slot(x.Slot), q.Copies)
		found := make([]volume.Presence, len(stores))
		for i, st := range stores {
			if found[i], err = st.Presence(x.Reference); err != nil {
				return answers{}, err
			}
		}
		committed := reclaim.Committed(stores, ais.Slot(x.Slot), uint8(q.Copies))
		reply.Records = append(reply.Records, reclaim.Answer(found, inSync, committed))
	}
	return reply, nil
}
