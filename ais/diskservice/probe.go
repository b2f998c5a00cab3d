package diskservice

import (
	"context"
	"path/filepath"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
)

const (
	probeBase     = "probe"         // the file that a probe writes
	probeQueueMax = 5 * time.Second // how long that write counts as queued
)

// Probe answers the primary without waiting for a disk. It fails if the writes of earlier probes hang on all mountpaths.
// A disk that is full or out of service is no failure of the node.
func (s *Service) Probe(context.Context) error {
	if t, _ := s.Target(); t == nil {
		return nil
	}
	var writable, hung int
	for _, p := range s.Disks.Paths() {
		if p.Err() != nil {
			continue
		}
		writable++
		write := func() {
			_ = p.FS.WriteFileSync(filepath.Join(p.Data(), probeBase), []byte("probe\n")) // an error is an answer, too
		}
		if s.probes.hangs(p, write) {
			hung++
		}
	}
	if hung > 0 && hung == writable {
		return ais.Errorf(ais.Unavailable, "no disk of node %s responds", s.State.Self())
	}
	return nil
}

// probes are the writes in progress, at most one on each mountpath.
type probes struct {
	began sync.Map // time.Time by *mountpath.Path
}

// hangs reports whether the write in progress has taken too long. If there is none, it starts one.
func (b *probes) hangs(p *mountpath.Path, write func()) bool {
	began, running := b.began.LoadOrStore(p, time.Now())
	if running {
		return time.Since(began.(time.Time)) >= probeQueueMax
	}
	go func() {
		write()
		b.began.Delete(p)
	}()
	return false
}
