package diskservice

import (
	"context"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

const (
	// bypassAfter is how long a disk must have counted as slow. It does so for 30 s after its last slow sample.
	bypassAfter = 45 * time.Second
	// A disk is bypassed at most bypassesMax times within bypassesSpan.
	bypassesMax  = 3
	bypassesSpan = 24 * time.Hour
)

// slowness is the history of one disk's speed.
type slowness struct {
	since    time.Time   // zero unless it is slow and gets writes
	bypasses []time.Time // when the last ones began
}

// step reports whether a bypass is due. The caller adds to h.bypasses, because the target may refuse.
func (h *slowness) step(now time.Time, slowsWrites bool) bool {
	if !slowsWrites {
		h.since = time.Time{}
		return false
	}
	if h.since.IsZero() {
		h.since = now
	}
	h.bypasses = h.bypasses[max(0, len(h.bypasses)-bypassesMax):]
	allowed := len(h.bypasses) < bypassesMax || now.Sub(h.bypasses[0]) >= bypassesSpan
	return allowed && now.Sub(h.since) >= bypassAfter
}

// RelieveSlowDisks keeps writes away from a disk that stays slow, for up to cluster.out_after. Only an operator drains it,
// because that can take days and lower the tolerance of coded sets.
func (s *Service) RelieveSlowDisks(ctx context.Context, t *target.Target) error {
	histories := map[ais.MountpathID]*slowness{}
	for flow.Poll(ctx, time.Second) {
		for _, p := range s.Disks.Paths() {
			if histories[p.ID] == nil {
				histories[p.ID] = &slowness{}
			}
			if p.Err() == nil {
				s.relieve(t, p, histories[p.ID])
			}
		}
	}
	return nil
}

func (s *Service) relieve(t *target.Target, p *mountpath.Path, h *slowness) {
	slow := p.Slow() && s.Disks.Activity(p).Requests > 0 // without the kernel's counters, a busy disk can seem slow
	if !h.step(time.Now(), slow && !t.Bypassed(p.ID)) {
		return
	}
	limit := s.State.Config().Get(control.ClusterOutAfter).Duration()
	if t.Bypass(p.ID, ais.Errorf(ais.Unavailable, "the disk is slow"), limit) {
		h.bypasses = append(h.bypasses, time.Now())
		s.Log.Warn("mountpath stays slow: new writes go to the other disks", "mountpath", p.Dir, "limit", limit)
	}
}
