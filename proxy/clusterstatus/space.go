package clusterstatus

import (
	"context"
	"slices"
	"sync"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/clusterspace"
	"github.com/ais/ais/proxy/gate"
)

// Space says what the cluster and each bucket store, and how much more fits under each policy that suits it.
func (cs *Service) Space(ctx context.Context, c *gate.Caller) (*api.Space, error) {
	if err := c.May(gate.ViewCluster); err != nil {
		return nil, err
	}
	survey, usage := cs.measureSpace(ctx)
	out := survey.Space()
	out.StoredBytes = usage.Stored()
	out.Buckets = survey.Buckets(usage)
	out.Policies = survey.Suitable()
	outlook := survey.Outlook(usage)
	for i := range out.Policies {
		out.Policies[i].ConvertedBytes = outlook.Converted(out.Policies[i].Policy)
	}
	return out, nil
}

// Outlook measures the cluster before a change. It is nil if a target does not answer, or without gate.ViewCluster.
func (cs *Service) Outlook(ctx context.Context, c *gate.Caller) *clusterspace.Outlook {
	if c.May(gate.ViewCluster) != nil {
		return nil
	}
	survey, usage := cs.measureSpace(ctx)
	return survey.Outlook(usage)
}

func (cs *Service) measureSpace(ctx context.Context) (_ *clusterspace.Survey, usage clusterspace.Usage) {
	view := cs.config.State.View()
	var asking sync.WaitGroup
	asking.Go(func() { usage = MeasureBuckets(ctx, cs.config.Meter, view) })
	survey := cs.survey(ctx, view.Map()).space(view)
	asking.Wait()
	return survey, usage
}

// MeasureBuckets returns the usage of all buckets and devices, or nil if it cannot be had within AskMax.
func MeasureBuckets(ctx context.Context, meter Meter, view *control.View) clusterspace.Usage {
	ctx, cancel := context.WithTimeout(ctx, AskMax)
	defer cancel()
	buckets := slices.DeleteFunc(slices.Clone(view.Buckets()), func(b *ais.Bucket) bool { return b.Deleting })
	done := make(chan clusterspace.Usage, 1)
	go func() { // it may read an index, and the status must not hang with that disk
		measured, err := meter.Usage(ctx, buckets)
		if err != nil {
			done <- nil
			return
		}
		done <- clusterspace.UsageOf(buckets, measured)
	}()
	select {
	case usage := <-done:
		return usage
	case <-ctx.Done():
		return nil
	}
}

// DisksOf returns the mountpaths in the reports of nodes.
func DisksOf(reports map[ais.NodeID]*NodeReport) clusterspace.Disks {
	disks := clusterspace.Disks{}
	for id, report := range reports {
		disks[id] = report.Mountpaths
	}
	return disks
}

// reports returns those of the nodes that have answered.
func (s *survey) reports() map[ais.NodeID]*NodeReport {
	reports := map[ais.NodeID]*NodeReport{}
	for _, n := range s.nodes {
		if n.report != nil {
			reports[n.ID] = n.report
		}
	}
	return reports
}

func (s *survey) space(view *control.View) *clusterspace.Survey {
	return clusterspace.Of(view, DisksOf(s.reports()))
}

// roomNotes warns of little room under the default policy, or that of a bucket. Only those who monitor the cluster get paths.
func roomNotes(space *clusterspace.Survey, monitors bool) []note {
	rooms := space.InUse()
	i := slices.IndexFunc(rooms, func(r api.Room) bool { return r.NearlyFull })
	if i < 0 {
		return nil
	}
	n := codeNearlyFull.note(ofCluster, "the cluster is nearly full: at most %d%% of the room for objects with the policy %s is left",
		clusterspace.NearlyFullPercent, rooms[i].Policy)
	add := "Add disks or a node"
	switch limit := rooms[i].Limit; {
	case limit == nil:
	case limit.Mountpath == "" || !monitors:
		n = n.and("Node %s fills before the others", limit.Node)
		add = "Add a disk to that node, or add a node"
	default:
		n = n.and("Mountpath %s of node %s fills before the others", limit.Mountpath, limit.Node)
	}
	return []note{n.step(add+", delete objects, or choose a policy with more room", "ais show space")}
}
