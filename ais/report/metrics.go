package report

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/membership"
	"github.com/ais/ais/ais/observe"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/consensus"
	"github.com/ais/ais/cmap/consensus/leadership"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/gossip"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/internal/transport/join"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/xact/job"
)

// Metrics exports this node's part in the cluster. No label has more values than the program has constants: ids of
// nodes, which come and go, are in none.
func (r *Reporter) Metrics(postman *consensus.Postman, member *membership.Member) []prometheus.Collector {
	return append(r.counters(postman, member),
		observe.Table[*standing]{Figures: standingFigures(), Rows: func(emit func(*standing, ...string)) {
			emit(&standing{now: r.Boot(), view: r.Replica.View(), status: r.Replica.Status()})
		}},
		observe.Table[*standing]{Figures: targetFigures(), Rows: func(emit func(*standing, ...string)) {
			if t, err := r.Target(); err == nil {
				fills, _ := r.Jobs.Rebalance(r.Replica.View())
				emit(&standing{whole: t.WholeUnder(), waits: t.Unready(), fills: fills})
			}
		}},
		observe.Series("ais_clock_skew_seconds", "How far this node's clock is ahead of the cluster time. It is negative if behind, and 0 within two seconds.", nil, func(emit func(float64, ...string)) {
			skew, _ := r.State.Time.Skew()
			emit(skew.Seconds())
		}),
		observe.Series("ais_nodes", "Nodes in the cluster map, by state.", []string{"state"}, func(emit func(float64, ...string)) {
			states := map[cmap.State]int{}
			for _, n := range r.State.Map().Nodes() {
				states[n.State]++
			}
			for state := cmap.Alive; state <= cmap.Decommission; state++ {
				emit(float64(states[state]), state.String())
			}
		}),
		observe.Series("ais_quorum_tolerance", "Nodes or zones that can fail now and leave a majority of the voters, by this node's cluster map.", []string{"unit"}, func(emit func(float64, ...string)) {
			q := tolerance.OfQuorum(r.State.Map(), r.Voters(), nil)
			emit(float64(q.Nodes), "nodes")
			if q.Zoned {
				emit(float64(q.Zones), "zones")
			}
		}),
		observe.Series("ais_messages_refused_total", "Control messages from other nodes that this node rejected, by reason.", []string{"reason"}, func(emit func(float64, ...string)) {
			for reason, count := range r.Replica.Status().Refused {
				emit(float64(count), reason)
			}
		}))
}

// standing is what the gauges are taken from.
type standing struct {
	now    ais.Instant
	view   *control.View
	status consensus.Status
	whole  ais.MapVersion // under which it lacks nothing
	fills  job.Backfill   // in the newest rebalance
	waits  int            // slots that it is home of and does not serve yet
}

func standingFigures() []observe.Figure[*standing] {
	return []observe.Figure[*standing]{
		{Name: "ais_generation", Help: "Generation of the control state. Each force-new increments it.", Value: func(s *standing) float64 { return float64(s.view.Map().Generation()) }},
		{Name: "ais_map_version", Help: "Version of the cluster map on this node.", Value: func(s *standing) float64 { return float64(s.view.Map().Version()) }},
		{Name: "ais_map_settled_version", Help: "Latest map version under which all replicas were in sync; 0 if none.", Value: func(s *standing) float64 { return float64(s.view.Map().Settled()) }},
		{Name: "ais_control_index", Help: "Index of the last Raft log entry that this node has applied.", Value: func(s *standing) float64 { return float64(s.view.Index()) }},
		{Name: "ais_control_level", Help: "Feature level of the control state. It rises when an upgrade is finalized.", Value: func(s *standing) float64 { return float64(s.view.Level()) }},
		{Name: "ais_term", Help: "Latest Raft term known to this node. Each election increments it.", Value: func(s *standing) float64 { return float64(s.status.Term) }},
		{Name: "ais_is_primary", Help: "1 if this node is the active primary.", Value: func(s *standing) float64 { return observe.Truth(s.status.State == leadership.Serving) }},
		{Name: "ais_is_voter", Help: "1 if this node is a Raft voter.", Value: func(s *standing) float64 { return observe.Truth(s.status.Voter) }},
		{Name: "ais_voters", Help: "Number of Raft voters.", Value: func(s *standing) float64 { return float64(len(s.status.VoterSeats)) }},
		{Name: "ais_primary_known", Help: "1 if this node knows which node is the primary.", Value: func(s *standing) float64 { return observe.Truth(s.status.Primary != 0) }},
		{Name: "ais_lease_remaining_seconds", Help: "Time until this node's lease expires. At 0 the node serves no requests.", Value: func(s *standing) float64 {
			return max(time.Duration(s.status.LeaseUntil-s.now).Seconds(), 0)
		}},
	}
}

// targetFigures are those of a target. What is received and sent is of the newest rebalance, and begins anew
// with the next.
func targetFigures() []observe.Figure[*standing] {
	return []observe.Figure[*standing]{
		{Name: "ais_map_whole_version", Help: "Latest map version under which this target is in sync; 0 if it is not.", Value: func(s *standing) float64 { return float64(s.whole) }},
		{Name: "ais_takeover_slots", Help: "Slots that this target is the home of but does not serve yet.", Value: func(s *standing) float64 { return float64(s.waits) }},
		{Name: "ais_rebalance_running", Help: "1 while this target is backfilling.", Value: func(s *standing) float64 {
			return observe.Truth(!s.fills.Start.IsZero() && s.fills.End.IsZero())
		}},
		{Name: "ais_rebalance_slots_lacking", Help: "Slots that this target has yet to backfill.", Value: func(s *standing) float64 { return float64(max(s.fills.SlotsTotal-s.fills.SlotsDone, 0)) }},
		{Name: "ais_rebalance_received_objects", Help: "Objects received in the latest rebalance.", Value: func(s *standing) float64 { return float64(s.fills.ObjRcv) }},
		{Name: "ais_rebalance_received_bytes", Help: "Bytes received in the latest rebalance.", Value: func(s *standing) float64 { return float64(s.fills.SizeRcv) }},
		{Name: "ais_rebalance_sent_objects", Help: "Objects sent in the latest rebalance.", Value: func(s *standing) float64 { return float64(s.fills.ObjSent) }},
		{Name: "ais_rebalance_sent_bytes", Help: "Bytes sent in the latest rebalance.", Value: func(s *standing) float64 { return float64(s.fills.SizeSent) }},
	}
}

// counts are the values of one counter, by event.
type counts = map[string]uint64

// counter exports what read takes from the counters of a part, once source has them.
func counter[S any](name, help string, source func() *S, read func(*S) counts) prometheus.Collector {
	return observe.Series(name, help, []string{"event"}, func(emit func(float64, ...string)) {
		if s := source(); s != nil {
			for event, count := range read(s) {
				emit(float64(count), event)
			}
		}
	})
}

func (r *Reporter) counters(postman *consensus.Postman, member *membership.Member) []prometheus.Collector {
	talk := func() *gossip.Stats { _, s := member.Counts(); return s }
	joins := func() *join.Counts { j, _ := member.Counts(); return &j }
	calls := func() *transport.Counts {
		if e, err := r.Network.Endpoint(); err == nil {
			return new(e.Counts())
		}
		return nil
	}
	return []prometheus.Collector{
		counter("ais_consensus_dropped_total", "Control messages and events dropped because a queue was full.", func() *consensus.Postman { return postman },
			func(p *consensus.Postman) counts { return counts{"event": r.Replica.Dropped(), "message": p.Dropped()} }),
		counter("ais_gossip_packets_total", "Gossip packets received: taken, foreign or refused.", talk,
			func(s *gossip.Stats) counts {
				return counts{"taken": s.Packets, "foreign": s.PacketsForeign, "refused": s.PacketsRefused}
			}),
		counter("ais_gossip_streams_refused_total", "Gossip streams that were refused (too_many) or broke off (broken).", talk,
			func(s *gossip.Stats) counts { return counts{"too_many": s.StreamsRefused, "broken": s.StreamsBroken} }),
		counter("ais_gossip_news_dropped_total", "Gossip members, notices, hints and log lines that were refused or dropped.", talk, func(s *gossip.Stats) counts {
			return counts{"member": s.MembersRefused, "notice": s.NoticesRefused, "hint": s.HintsDropped, "log_line": s.LogDropped}
		}),
		counter("ais_join_requests_total", "Messages from machines that try to join, by outcome, such as admitted or wrong_secret.", joins, func(j *join.Counts) counts {
			return counts{"hello": j.Hellos, "admitted": j.Admitted, "refused": j.Refused, "wrong_secret": j.Failed, "stale": j.Stale, "invalid": j.Invalid, "busy": j.Busy}
		}),
		counter("ais_transport_requests_total", "Requests from other nodes: call, stream, passed (a forwarded client request) or refused.", calls, func(t *transport.Counts) counts {
			return counts{"call": t.Calls, "stream": t.Streams, "passed": t.Passed, "refused": t.Refused}
		}),
		counter("ais_transport_connections_total", "Connections between nodes: dialed, unreached (the attempt failed) or turned (refused by this node).", calls,
			func(t *transport.Counts) counts {
				return counts{"dialed": t.Dialed, "unreached": t.Undialed, "turned": t.Turned}
			}),
	}
}
