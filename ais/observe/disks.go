package observe

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais/ais/observe/top"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
)

// DiskHistory tells what the disks of a node have done in the last minute.
type DiskHistory struct {
	// Read returns the counters of each disk by its path, without waiting for any.
	Read func() map[string]disk.Work

	mu       sync.Mutex
	readings [top.Window / sampleEvery]map[string]disk.Work // oldest first; nil before the node started
}

// Run samples the counters until ctx ends.
func (h *DiskHistory) Run(ctx context.Context) error {
	for flow.Poll(ctx, sampleEvery) {
		h.sample()
	}
	return nil
}

func (h *DiskHistory) sample() {
	now := h.Read()
	h.mu.Lock()
	defer h.mu.Unlock()
	last := copy(h.readings[:], h.readings[1:])
	h.readings[last] = now
}

func (h *DiskHistory) slowest() []top.Row {
	h.mu.Lock()
	oldest := h.readings[0]
	h.mu.Unlock()
	var rows []top.Row
	for path, now := range h.Read() {
		old := oldest[path]
		if now.Timed < old.Timed || now.Spent < old.Spent { // the disk was opened again
			old = disk.Work{}
		}
		if now.Timed == old.Timed {
			continue
		}
		operations := now.Ended - old.Ended
		mean := (now.Spent - old.Spent) / time.Duration(now.Timed-old.Timed)
		rows = append(rows, top.Row{Name: path, Counts: top.Counts{Requests: operations, Errors: max(0, faultsOf(now)-faultsOf(old)),
			ReceivedBytes: max(0, now.Written-old.Written), SentBytes: max(0, now.Read-old.Read), Time: mean * time.Duration(operations)}})
	}
	return top.Slowest(rows, top.Shown)
}

func faultsOf(w disk.Work) int64 { return w.Minor + w.Major + w.Unreadable }
