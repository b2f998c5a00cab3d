package discovery

import (
	"context"
	"maps"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
)

// The pause between two searches doubles from searchPauseMin to searchPauseMax while members are missing.
const (
	searchPauseMin = 2 * time.Second
	searchPauseMax = 30 * time.Second
)

// Finder looks for the members of a cluster at the configured addresses, for the case that the addresses in the
// cluster map are outdated. Set the exported fields before calling Run.
type Finder struct {
	Self    ais.NodeID
	Cluster ais.ClusterID
	Ask     func(context.Context) []Answer // asks every configured address
	Missing func() bool                    // reports whether there is a member that this node has no contact with
	Found   func(Status)                   // is called for every member that answers

	mu    sync.Mutex
	found map[string]Status // by configured address
}

// Run searches whenever members are missing, until ctx ends.
func (f *Finder) Run(ctx context.Context) error {
	for pause := searchPauseMin; ; {
		if flow.Sleep(ctx, pause) != nil {
			return nil
		}
		if !f.Missing() {
			pause = searchPauseMin
			continue
		}
		f.search(ctx)
		pause = min(2*pause, searchPauseMax)
	}
}

func (f *Finder) search(ctx context.Context) {
	found := map[string]Status{}
	for _, a := range f.Ask(ctx) {
		if a.IsMemberOf(f.Cluster) && a.Node != f.Self {
			found[a.Address] = a.Status
			f.Found(a.Status)
		}
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	f.found = found
}

// IsMemberOf reports whether a member of a cluster has answered.
func (a *Answer) IsMemberOf(c ais.ClusterID) bool {
	return a.Err == nil && a.Phase == Member && a.Cluster == c
}

// Members returns the members that answered the last search. A nil Finder has found none.
func (f *Finder) Members() []Status {
	if f == nil {
		return nil
	}
	f.mu.Lock()
	defer f.mu.Unlock()
	return slices.Collect(maps.Values(f.found))
}
