package nodestate

import (
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/lease"
)

// renewalPoll is how often a late renewal is looked for.
const renewalPoll = 5 * time.Millisecond

// Lease returns nil while the node holds a lease. Without one, another node may have taken its place, so callers
// check when an answer is ready, and not only when the request arrives.
//
// During the grace period it waits for a renewal. The caller must hold no lock that applying a map needs.
func (s *State) Lease() error {
	if s.Barred != nil {
		return s.Barred()
	}
	if s.Granted() || s.awaitRenewal() {
		return nil
	}
	return ais.Errorf(ais.Unavailable, "node %s has no lease: %s", s.self, s.whyNoLease())
}

func (s *State) whyNoLease() string {
	self, ok := s.Map().Node(s.self)
	switch {
	case ok && self.State == cmap.Down:
		return "it is marked down, and 'ais show cluster' on another node says why"
	case ok && self.State == cmap.Maintenance:
		return "it is in maintenance"
	case ok && self.State == cmap.Decommission:
		return "it is being decommissioned"
	}
	return "it cannot reach the primary, or the primary cannot reach a majority"
}

// Granted reports whether Lease would succeed without waiting.
func (s *State) Granted() bool { return s.clock() < s.LeaseDeadline() }

// awaitRenewal reports whether a grant arrives within the grace period, with the node alive in every map meanwhile.
func (s *State) awaitRenewal() bool {
	view := s.View()
	before, ok := view.Map().Node(s.self)
	if !ok || before.State != cmap.Alive {
		return false
	}
	grace := lease.Grace(view.Config().Get(control.ClusterLease).Duration())
	end := s.LeaseDeadline() + ais.Instant(lease.Usable(grace))
	s.polling <- struct{}{}
	defer func() { <-s.polling }()
	poll := time.NewTicker(renewalPoll)
	defer poll.Stop()
	for {
		granted := s.Granted() // before the map is read: a grant counts only once its map is visible
		if now, ok := s.Map().Node(s.self); !ok || now.Since != before.Since || now.Epoch != before.Epoch {
			return false
		}
		if granted || s.LeaseDeadline() == 0 || s.clock() >= end {
			return granted
		}
		<-poll.C // a node that stops returns its lease, which ends the wait
	}
}
