package survey

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/target"
	"github.com/ais/ais/target/tolerance"
)

var (
	holdingsCall = rpc.Method[tolerance.Question, tolerance.Answer]{Path: "/target/holdings"}
	// repairCall is made only while work is left. Its reminder covers the sets that were written or changed just after
	// the target had checked its shards, which would otherwise wait for the hourly check.
	repairCall = rpc.Method[tolerance.Reminder, tolerance.Sizes]{Path: "/target/repair"}
)

const (
	sizesReuse = 2 * time.Second
	// referencesMax keeps a disk that hangs from holding up this node's own survey.
	referencesMax = 5 * time.Second
	// restFactor limits repeated work to one part in so many of the time.
	restFactor = 20
)

// holder is a target's side of a survey.
type holder struct {
	*Config
	census    *censusTaker
	measuring sync.Mutex
	sizes     atomic.Pointer[measuredSizes]
}

type measuredSizes struct {
	slots []tolerance.SlotSize
	until time.Time
}

// Routes returns what other nodes call on a target.
func (s *Service) Routes() []rpc.Route {
	return []rpc.Route{holdingsCall.Handle(s.own.serveHoldings), repairCall.Handle(s.own.serveRepair), recountCall.Handle(s.own.serveRecount),
		wakeCall.Handle(s.own.serveWake)}
}

func (h *holder) holdings(q tolerance.Question) (*tolerance.Report, error) {
	t, err := h.Target()
	if err != nil {
		return nil, err
	}
	r := t.SlotHoldings()
	var filesystems []string
	for _, p := range h.Disks.Paths() {
		if p.State().Readable() && p.Err() == nil {
			filesystems = append(filesystems, p.Filesystem())
		}
	}
	r.Replicas = tolerance.OnFilesystems(r.Replicas, filesystems)
	if err := h.Sets.Answer(r, q); err != nil {
		return nil, err
	}
	r.Totals.Due = append(r.Totals.Due, h.census.unreadable()...) // so the surveys of all nodes list them
	listed := make(chan struct{})
	go func() {
		defer close(listed)
		t.AddReferences(r, q)
	}()
	select {
	case <-listed:
		return r, nil
	case <-time.After(referencesMax):
		return nil, ais.Errorf(ais.Unavailable, "a disk has not listed its coded sets within %v", referencesMax)
	}
}

func (h *holder) serveHoldings(ctx context.Context, _ ais.NodeID, q tolerance.Question) (tolerance.Answer, error) {
	if err := h.Reach(ctx, q.Index); err != nil {
		return tolerance.Answer{}, err
	}
	r, err := h.holdings(q)
	if err != nil {
		return tolerance.Answer{}, err
	}
	return r.Answer(), nil
}

func (h *holder) serveRepair(_ context.Context, _ ais.NodeID, reminder tolerance.Reminder) (tolerance.Sizes, error) {
	t, err := h.Target()
	if err != nil {
		return tolerance.Sizes{}, err
	}
	h.Sets.Remind(reminder.Sets)
	slots, err := h.slotSizes(t)
	if err != nil {
		return tolerance.Sizes{}, err
	}
	if len(reminder.Ranges) == 0 {
		reminder.Ranges = tolerance.Everything()
	}
	return tolerance.Sizes{Slots: slots, Shards: h.Sets.ShardSizesIn(reminder.Ranges)}, nil
}

// slotSizes finishes a measurement even if its caller gives up, so that the next one finds it.
func (h *holder) slotSizes(t *target.Target) ([]tolerance.SlotSize, error) {
	began := time.Now()
	if last := h.sizes.Load(); last != nil && began.Before(last.until) {
		return last.slots, nil
	}
	if !h.measuring.TryLock() { // a disk may hang
		return nil, ais.Errorf(ais.Unavailable, "the disks are being measured")
	}
	defer h.measuring.Unlock()
	slots, err := t.SlotSizes()
	if err != nil {
		return nil, err
	}
	h.sizes.Store(&measuredSizes{slots, time.Now().Add(max(sizesReuse, restFactor*time.Since(began)))})
	return slots, nil
}
