package survey

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target/audit"
	"github.com/ais/ais/target/erasure/tally"
)

var recountCall = rpc.Method[rpc.None, tally.Recounted]{Path: "/target/recount"}

const (
	recountSlice  = time.Second      // of counting in one call
	auditPatience = 20 * time.Second // for all counts; the next audit gets the results of those that take longer
)

func (h *holder) serveRecount(ctx context.Context, _ ais.NodeID, _ rpc.None) (r tally.Recounted, _ error) {
	ctx, cancel := context.WithTimeout(ctx, recountSlice)
	defer cancel()
	r.Done, r.Differed = h.Sets.Recount(ctx)
	return r, nil
}

// AuditTotals has each target compare the totals of its shards with a full count. In a large cluster it also has a
// census taken, so that the next survey lists the sets of which no shard is left.
func (s *Service) AuditTotals(ctx context.Context) []audit.Finding {
	view := s.State.View()
	var counted bool
	var counting sync.WaitGroup
	counting.Go(func() {
		first, _ := s.collect(ctx, view, running(view.Map().Targets()), s.limits.First(view.Map()))
		roster := first.Roster()
		counted = !first.Unlisted() || roster == 0 || s.census.await(ctx, roster, auditPatience) != nil
	})
	alive := slices.DeleteFunc(view.Map().Targets(), func(n *cmap.Node) bool { return n.State != cmap.Alive })
	findings := slices.Concat(flow.Map(len(alive), len(alive), func(i int) []audit.Finding { return s.recount(ctx, alive[i].ID) })...)
	counting.Wait()
	if !counted {
		findings = append(findings, audit.Finding{Severity: audit.Remark, Rule: audit.RuleTolerance,
			Text: "the coded sets are still being counted: the next audit shows any of which no shard is left"})
	}
	return findings
}

func (s *Service) recount(ctx context.Context, id ais.NodeID) []audit.Finding {
	finding := func(severity audit.Severity, format string) []audit.Finding {
		return []audit.Finding{{Severity: severity, Rule: audit.RuleTolerance, Node: id, Text: fmt.Sprintf(format, id)}}
	}
	for began := time.Now(); time.Since(began) < auditPatience; {
		r, err := s.askRecount(ctx, id)
		switch {
		case err != nil: // the rule "asked" reports a target that does not answer
			return nil
		case r.Differed:
			return finding(audit.Wrong, "the totals of the shards of node %s differed from a full count, and were corrected: please report this")
		case r.Done:
			return nil
		}
	}
	return finding(audit.Remark, "node %s is still counting its shards: the next audit compares them with its totals")
}

func (s *Service) askRecount(ctx context.Context, id ais.NodeID) (tally.Recounted, error) {
	if id == s.State.Self() {
		r, _ := s.own.serveRecount(ctx, id, rpc.None{})
		return r, ctx.Err()
	}
	ctx, cancel := context.WithTimeout(ctx, recountSlice+surveyMax)
	defer cancel()
	return recountCall.Call(ctx, s.Network, id, rpc.None{})
}
