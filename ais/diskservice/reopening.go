package diskservice

import (
	"sync"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

// reopenings is the last report of each mountpath whose store is slow to open. The zero value is empty.
type reopenings struct {
	mu     sync.Mutex
	byDisk map[ais.MountpathID]*target.Reopening
}

func (r *reopenings) of(id ais.MountpathID) *target.Reopening {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.byDisk[id]
}

func (r *reopenings) any(match func(*target.Reopening) bool) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	for _, status := range r.byDisk {
		if match(status) {
			return true
		}
	}
	return false
}

// NoteReopening implements target.Options.Reopens.
func (s *Service) NoteReopening(p *mountpath.Path, status *target.Reopening) {
	r := &s.reopenings
	r.mu.Lock()
	defer r.mu.Unlock()
	if status == nil {
		delete(r.byDisk, p.ID)
		return
	}
	if r.byDisk == nil {
		r.byDisk = map[ais.MountpathID]*target.Reopening{}
	}
	r.byDisk[p.ID] = status
}

// lacksStores reports whether the node has had no open store for too long. No disk can be paused then.
func (s *Service) lacksStores() bool {
	return s.reopenings.any(func(r *target.Reopening) bool { return r.Overdue }) && s.hasNoStore()
}

func (s *Service) hasNoStore() bool {
	t, err := s.Target()
	return err != nil || len(t.Stores()) == 0
}

// Rebuilding reports whether the node lacks stores only until an index rebuild ends that makes progress.
func (s *Service) Rebuilding() bool {
	advances := func(r *target.Reopening) bool { return r.Rebuilds && !r.Queued && !r.Stalled }
	return s.reopenings.any(advances) && s.hasNoStore()
}

// ReportStarting returns restapi.NodeReport.Starting.
func (s *Service) ReportStarting() []api.Mountpath {
	var all []api.Mountpath
	if !s.lacksStores() {
		return all
	}
	for _, p := range s.Disks.Paths() {
		if reopening := s.describeReopening(p.ID); reopening != nil {
			all = append(all, api.Mountpath{ID: p.ID.String(), Path: p.Dir, State: p.State().String(), Pool: p.Pool().String(),
				Error: "the node is starting", Reopening: reopening})
		}
	}
	return all
}

func (s *Service) describeReopening(id ais.MountpathID) *api.Reopening {
	status := s.reopenings.of(id)
	if status == nil {
		return nil
	}
	out := &api.Reopening{Reason: status.Reason.Error(), Percent: int64(status.Percent)}
	switch {
	case !status.Rebuilds:
		out.Phase = api.ReopeningWaiting
		out.Percent = 0
	case status.Queued:
		out.Phase = api.ReopeningQueued
	case status.Stalled:
		out.Phase = api.ReopeningStalled
	default:
		out.Phase = api.ReopeningRebuilding
	}
	return out
}
