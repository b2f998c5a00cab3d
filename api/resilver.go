package api

import (
	"context"
	"time"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/control"
)

// ResilverStatus is how slots move among the disks of a node. It travels as JSON.
type ResilverStatus struct {
	Run          string    `json:"run"` // tells runs apart
	Start        time.Time `json:"start"`
	End          time.Time `json:"end,omitzero"` // zero: it goes on
	SlotsTotal   int       `json:"slots_total"`
	SlotsDone    int       `json:"slots_done"`
	SlotsWaiting int       `json:"slots_waiting"`
	SlotsFailed  int       `json:"slots_failed"`
	Objects      int64     `json:"objects"`
	Bytes        int64     `json:"bytes"`
	Err          string    `json:"err,omitempty"`
}

// addResilvers puts what the targets say into the resilvers that are not finished.
func (h *Handler) addResilvers(ctx context.Context, m *cmap.Map, all []*control.Xaction, out []Xaction) {
	var s *survey
	for i, x := range all {
		if x.Kind != control.KindResilver || x.State.Finished() {
			continue
		}
		if s == nil {
			s = h.survey(ctx, m)
		}
		slots, total := int64(0), int64(0)
		for j := range s.nodes {
			n := &s.nodes[j]
			if !n.IsTarget() || !x.Resilvers(n.ID) || n.State == cmap.Out {
				continue
			}
			p := XactionPart{Node: n.ID.String(), State: control.XactionPending.String()}
			switch {
			case n.report == nil:
				if p.State, p.Error = StateUnknown, "it is "+n.State.String(); n.err != nil {
					p.Error = n.err.Error()
				}
			case n.report.Resilver != nil:
				p = showResilver(p.Node, n.report.Resilver)
			}
			slots, total = slots+p.Slots, total+p.SlotsTotal
			out[i].Parts = append(out[i].Parts, p)
		}
		out[i].Percent, out[i].EstimatedEnd = progress(x, slots, total, time.Now())
	}
}

func showResilver(node string, s *ResilverStatus) XactionPart {
	p := XactionPart{Node: node, State: control.XactionRunning.String(), ObjectsReceived: s.Objects, BytesReceived: s.Bytes,
		Slots: int64(s.SlotsDone), SlotsTotal: int64(s.SlotsTotal), Error: s.Err, Started: new(s.Start.UTC())}
	if !s.End.IsZero() {
		p.State, p.Ended = control.XactionCompleted.String(), new(s.End.UTC())
	}
	return p
}
