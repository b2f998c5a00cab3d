package restore

import (
	"context"
	"errors"
	"io/fs"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/cluster/rpc"
	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/replica"
)

// recallCall returns a Recollection of the calling node.
var recallCall = rpc.Method[[]byte, Recollection]{Path: "/node/recall", Request: rpc.Bytes(), Codec: rpc.JSON}

const (
	// compares is the request of a node that has a Checker. Release dac1c66 sends an empty one.
	compares = "compares"

	findingBase = "restored"
	recallMax   = time.Second // the wait for peers at a start
)

// Error stops a node whose state is older than the cluster remembers it. Save it, and start the node again.
type Error struct {
	Used      ais.Epoch // the highest incarnation that the node is known to have used
	DisksOnly bool      // the control log can stay
}

func (Error) Error() string { return "this node was restored to an earlier state" }

// Save keeps the finding for the next start.
func (e Error) Save(files disk.FS, dir string) error {
	if err := files.WriteFileSync(filepath.Join(dir, findingBase), strconv.AppendUint(nil, uint64(e.Used), 10)); err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	return nil
}

// Saved returns the incarnation that Error.Save has kept, and whether there is a finding.
func Saved(files disk.FS, dir string) (used ais.Epoch, found bool, err error) {
	name := filepath.Join(dir, findingBase)
	b, err := files.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, false, nil
	}
	number, parseErr := strconv.ParseUint(string(b), 10, 32)
	if err = errors.Join(err, parseErr); err != nil {
		return 0, false, ais.Errorf(ais.Corrupt, "%s: %w", name, err)
	}
	return ais.Epoch(number), true, nil
}

// Forget removes a saved finding, once the mountpaths have recorded it.
func Forget(files disk.FS, dir string) error { return files.Remove(filepath.Join(dir, findingBase)) }

// Recollection is what a peer knows about a starting node's past.
type Recollection struct {
	Generation ais.Generation      `json:"generation"`
	Index      ais.ControlIndex    `json:"index"`
	Voters     []ais.SeatID        `json:"voters"`
	Epoch      ais.Epoch           `json:"epoch"` // the node's incarnation in the peer's map
	Confirmed  []replica.SlotStamp `json:"confirmed"`
}

// RecallRoute answers Recall. state returns this node's map, its control index and the voters.
func (c *Checker) RecallRoute(state func() (*cmap.Map, ais.ControlIndex, []ais.SeatID)) rpc.Route {
	return recallCall.Handle(func(ctx context.Context, from ais.NodeID, request []byte) (Recollection, error) {
		m, index, voters := state()
		r := Recollection{Generation: m.Generation(), Index: index, Voters: voters}
		if known, ok := m.Node(from); ok {
			r.Epoch = known.Epoch
		}
		if l := c.ledger.Load(); l != nil && string(request) != compares {
			ctx, cancel := context.WithTimeout(ctx, recallMax/2)
			defer cancel()
			_ = l.with(ctx, true, func() { r.Confirmed = l.newest(from) }) // the rest of the reply counts without it
		}
		return r, nil
	})
}

// Recall asks the nodes at some addresses about this one. Those that are down or have no such route are omitted.
func Recall(ctx context.Context, hosts []string, at func(host string) rpc.Caller) (all []Recollection) {
	ctx, cancel := context.WithTimeout(ctx, recallMax)
	defer cancel()
	var mu sync.Mutex
	flow.All(flow.Unlimited, hosts, func(_ int, host string) {
		if r, err := recallCall.Call(ctx, at(host), 0, []byte(compares)); err == nil {
			mu.Lock()
			defer mu.Unlock()
			all = append(all, r)
		}
	})
	return all
}

// Probe asks a peer as Recall does, and returns only the error.
func Probe(ctx context.Context, peer rpc.Caller) error {
	_, err := recallCall.Call(ctx, peer, 0, []byte(compares))
	return err
}

// Start is a node that has sent no message but Recall yet.
type Start struct {
	Generation ais.Generation
	Epoch      ais.Epoch
	Seat       ais.SeatID
	Logged     ais.ControlIndex // the last entry of its control log
}

// Known returns the last index of a generation that a peer has. A newer generation replaces them all.
func Known(all []Recollection, g ais.Generation) (known ais.ControlIndex) {
	for _, r := range all {
		if r.Generation > g {
			return ^ais.ControlIndex(0)
		} else if r.Generation == g {
			known = max(known, r.Index)
		}
	}
	return known
}

// Judge returns an Error if a peer knows this incarnation already, or has entries that only this node could commit
// and that its log lacks. Otherwise it returns the records for Disks.LostConfirmed.
func (s Start) Judge(all []Recollection) (confirmed []replica.SlotStamp, err error) {
	behind, used := false, ais.Epoch(0)
	for _, r := range all {
		if r.Generation < s.Generation {
			continue
		}
		used = max(used, r.Epoch)
		confirmed = append(confirmed, r.Confirmed...)
		behind = behind || slices.Equal(r.Voters, []ais.SeatID{s.Seat}) && r.Index > s.Logged
	}
	if behind || used >= s.Epoch {
		return nil, Error{Used: used}
	}
	return confirmed, nil
}

// Superseded returns an Error if a map has a later incarnation of a running node. It detects a restore when no peer was
// reachable at the start.
func Superseded(m *cmap.Map, self ais.NodeID, epoch ais.Epoch) error {
	if me, ok := m.Node(self); ok && me.Epoch > epoch {
		return Error{Used: me.Epoch}
	}
	return nil
}
