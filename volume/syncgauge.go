package volume

import (
	"sync/atomic"
	"time"
)

const (
	// A hard disk needs longer than quickSync to sync a few bytes, because the head also has to reach the journal.
	quickSync      = 5 * time.Millisecond
	smallSyncBytes = 1 << 20
	// Busy flash is often slow, but a hard disk is seldom quick. So a quick sync outweighs some slow ones.
	quickSyncWeight = 4
	syncScoreMax    = 16
)

// syncGauge tells by timing small syncs whether a disk is as quick as flash. The zero value assumes that it is not.
type syncGauge struct{ score atomic.Int32 }

// note takes a sync of so many bytes. Of concurrent calls, only one may count.
func (g *syncGauge) note(bytes int64, took time.Duration) {
	switch {
	case bytes > smallSyncBytes:
	case took < quickSync:
		g.score.Store(min(g.score.Load()+quickSyncWeight, syncScoreMax))
	default:
		g.score.Store(max(g.score.Load()-1, -syncScoreMax))
	}
}

// SyncsQuickly reports whether the store's recent small syncs were too quick for a hard disk.
func (s *Store) SyncsQuickly() bool { return s.syncs.score.Load() > 0 }
