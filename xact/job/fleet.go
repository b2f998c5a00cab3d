package job

import (
	"context"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
)

// Tracker takes the place of Work in a fleet kind. The targets do such work by themselves, and the kind records it.
type Tracker struct {
	// Track keeps the job table up to date until ctx ends. It runs on the primary, or on each target if OnTargets is set.
	Track     func(ctx context.Context, env *Env)
	OnTargets bool
	// Survey asks the targets about an unfinished job.
	Survey func(ctx context.Context, v *control.View, x *control.Xaction, ask Targets) Survey
	// Begin records a requested job. It is optional, and replaces the proposal of a control.XactionCreate: if the key
	// is taken, it returns that job and an error of kind Exists.
	Begin func(ctx context.Context, state Proposer, x *control.Xaction) (*control.Xaction, error)
	// DryRun says that a dry run of the kind is the plan of moves under the current map.
	DryRun bool
}

// Proposer is the control state as a request sees it. Propose returns once this node has applied the command.
type Proposer interface {
	View() *control.View
	Propose(ctx context.Context, c control.Command) (ais.ControlIndex, control.Result, error)
}

// Targets asks any target how its data moves.
type Targets struct {
	// Backfills leaves out the rebalances that the target knows nothing of.
	Backfills func(ctx context.Context, id ais.NodeID, rebalances []ais.MapVersion) (map[ais.MapVersion]Backfill, error)
	// Resilver returns the newest run, or nil.
	Resilver func(ctx context.Context, id ais.NodeID) (*Resilver, error)
}

// Backfill is one target's progress in a rebalance. It travels as JSON.
type Backfill struct {
	Version    ais.MapVersion `json:"version"`
	ObjRcv     int64          `json:"obj_rcv"`
	SizeRcv    int64          `json:"size_rcv"` // bytes
	ObjSent    int64          `json:"obj_sent"`
	SizeSent   int64          `json:"size_sent"` // bytes
	SlotsTotal int            `json:"slots_total"`
	SlotsDone  int            `json:"slots_done"`
	Start      time.Time      `json:"start"`
	End        time.Time      `json:"end"` // when the target had received everything; it may send after that
	Aborted    bool           `json:"aborted"`
	Err        string         `json:"error,omitempty"`

	// SlotsBlocked lack objects of which no reachable copy can be read. Unreadable has some of their keys.
	SlotsBlocked int                       `json:"slots_blocked,omitempty"`
	Unreadable   map[ais.BucketID][]string `json:"unreadable,omitempty"`
}

// Resilver is one run in which a target moves slots among its disks. It travels as JSON.
type Resilver struct {
	Run          string    `json:"run"` // tells runs apart
	Start        time.Time `json:"start"`
	End          time.Time `json:"end,omitzero"` // zero while it runs
	SlotsTotal   int       `json:"slots_total"`
	SlotsDone    int       `json:"slots_done"`
	SlotsWaiting int       `json:"slots_waiting"`
	SlotsFailed  int       `json:"slots_failed"`
	Objects      int64     `json:"objects"`
	Bytes        int64     `json:"bytes"`
	Err          string    `json:"err,omitempty"`

	// Unreadable has some keys of which no reachable copy can be read, if nothing else is left to move.
	Unreadable map[ais.BucketID][]string `json:"unreadable,omitempty"`
}

// movedCache holds the last result of Env.Moved.
type movedCache struct {
	sync.Mutex
	of      *cmap.Map
	copies  int
	version ais.MapVersion
}

// Moved returns cmap.Map.Moved of a state. It computes it once for each map, because that may visit every slot.
func (e *Env) Moved(v *control.View) ais.MapVersion {
	c, m, copies := &e.moved, v.Map(), v.CopiesMost()
	c.Lock()
	defer c.Unlock()
	if c.of != m || c.copies != copies {
		c.of, c.copies, c.version = m, copies, m.Moved(copies)
	}
	return c.version
}
