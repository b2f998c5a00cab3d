package backfill

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/internal/neighbor"
	"github.com/ais/ais/target/pacing"
	"github.com/ais/ais/target/precopy"
)

// precopySource reaches the sources of a pre-copy, this target included, and applies the rebalance settings.
type precopySource struct {
	opt *Options
	m   *cmap.Map
}

func (s precopySource) LocateLogs(ctx context.Context, from ais.NodeID, q precopy.Locate) (precopy.Located, error) {
	if from == s.opt.Self {
		return s.opt.Disks.Source().LocateLogs(ctx, from, q)
	}
	q.Map = s.m.Version()
	return neighbor.Ask(ctx, s.opt.Peers.LocateLogs, from, q)
}

func (s precopySource) ReadPage(ctx context.Context, from ais.NodeID, q precopy.Read) (precopy.Page, error) {
	if !s.opt.Settings().allows(s.m) {
		return precopy.Page{}, ais.Errorf(ais.Canceled, "the rebalance was stopped")
	}
	if from == s.opt.Self {
		return s.opt.Disks.Source().ReadPage(ctx, from, q)
	}
	q.Map = s.m.Version()
	q.Before = ais.MakeStamp(uint16(s.m.Generation()), uint64(s.m.Version()), 0, 0) // later writes have come here too
	began := time.Now()
	page, err := neighbor.Ask(ctx, s.opt.Peers.ReadPage, from, q)
	s.opt.Budget.Rest(ctx, pacing.Step{Began: began, Items: len(page.Items)}) // or all sources would fill the empty pages at once
	return page, err
}
