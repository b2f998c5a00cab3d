package node

import (
	"context"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/control/raftlog"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/replica"
	"github.com/ais/ais/transport"
)

// A node restored from a snapshot has forgotten votes, log entries and writes that it once acknowledged. It finds that
// out from its peers, discards its control log, joins again, and compares all its data with the other replicas.

// routeRecall returns a recollection of the calling node.
const routeRecall = "/node/recall"

const (
	// restoredBase is a file that exists from the detection of a restore until the mountpaths have recorded it. It
	// holds the highest incarnation that the node is known to have used.
	restoredBase = "restored"
	recallMax    = time.Second // the wait for peers at a start
)

// recollection is what a peer knows about a starting node's past.
type recollection struct {
	Generation ais.Generation      `json:"generation"`
	Index      ais.ControlIndex    `json:"index"`
	Voters     []ais.SeatID        `json:"voters"`
	Epoch      ais.Epoch           `json:"epoch"` // the node's incarnation in the peer's map
	Confirmed  []replica.SlotStamp `json:"confirmed"`
}

// restoredError stops a node whose state is older than the cluster remembers it.
type restoredError struct{ epoch ais.Epoch }

func (restoredError) Error() string { return "this node was restored to an earlier state" }

func (n *node) serveRecall(_ context.Context, from transport.Peer, _ []byte) ([]byte, error) {
	view := n.replica.View()
	r := recollection{Generation: view.Map().Generation(), Index: view.Index(), Voters: n.replica.Status().VoterSeats}
	if known, ok := view.Map().Node(from.Node); ok {
		r.Epoch = known.Epoch
	}
	if t := n.opened.Load(); t != nil {
		r.Confirmed = t.Confirmed(from.Node)
	}
	return json.Marshal(r)
}

// recall asks the peers about this node. It runs before the node has sent any other message, so a peer that knows
// its incarnation has seen an earlier process with the same number.
func (n *node) recall(ctx context.Context) error {
	ctx, cancel := context.WithTimeout(ctx, recallMax)
	defer cancel()
	hosts := n.clusterHosts()
	all := make([]recollection, len(hosts))
	var calls sync.WaitGroup
	for i, host := range hosts {
		calls.Go(func() {
			if b, err := n.endpoint.Call(ctx, transport.Address{Host: host}, routeRecall, nil); err != nil || json.Unmarshal(b, &all[i]) != nil {
				all[i] = recollection{} // it is down, or runs an older release
			}
		})
	}
	calls.Wait()
	logged := n.boot.Snapshot.Index
	if count := len(n.boot.Entries); count > 0 {
		logged = n.boot.Entries[count-1].GetIndex()
	}
	behind, used := false, ais.Epoch(0)
	for _, r := range all {
		if r.Generation < n.replica.View().Map().Generation() {
			continue
		}
		used = max(used, r.Epoch)
		n.confirmed = append(n.confirmed, r.Confirmed...)
		behind = behind || slices.Equal(r.Voters, []ais.SeatID{n.boot.Seat}) && uint64(r.Index) > logged
	}
	if behind || used >= n.record.Epoch {
		return restoredError{used}
	}
	return nil
}

// followIncarnation detects a restore when no peer was reachable at the start.
func (n *node) followIncarnation(ctx context.Context) error {
	var found restoredError
	err := n.await(ctx, func(v *control.View) bool {
		if me, ok := v.Map().Node(n.record.Node); ok {
			found.epoch = me.Epoch
		}
		return found.epoch > n.epoch()
	})
	if err != nil {
		return endOf(ctx, err)
	}
	return found
}

// rejoinRestored prepares the next start of a stopped node that was restored.
func rejoinRestored(cfg Config, s Surroundings, used ais.Epoch) error {
	if err := disk.OS().WriteFileSync(filepath.Join(cfg.Dir, restoredBase), strconv.AppendUint(nil, uint64(used), 10)); err != nil {
		return ais.Errorf(ais.Unavailable, "record the restore: %w", err)
	}
	aside, err := raftlog.SetAside(disk.OS(), filepath.Join(cfg.Dir, "control"))
	if err == nil {
		s.Log.Warn("this node was restored to an earlier state and joins again; if it was the only voter, run 'ais cluster force-new' on another node", "aside", aside)
	}
	return err
}

// readRestored reads what rejoinRestored has left.
func (n *node) readRestored() (used ais.Epoch, err error) {
	name := filepath.Join(n.cfg.Dir, restoredBase)
	b, err := os.ReadFile(name)
	if errors.Is(err, fs.ErrNotExist) {
		return 0, nil
	}
	number, parseErr := strconv.ParseUint(string(b), 10, 32)
	if err = errors.Join(err, parseErr); err != nil {
		return 0, ais.Errorf(ais.Corrupt, "%s: %w", name, err)
	}
	n.restored = true
	return ais.Epoch(number), nil
}

// finishRestore marks the data of a restored target as outdated, before the target runs.
func (n *node) finishRestore(ctx context.Context) error {
	if n.target != nil && (n.restored || n.target.LostConfirmed(n.confirmed)) {
		n.log.Warn("the disks may lack acknowledged writes: comparing all slots with their other replicas")
		var upTo ais.MapVersion
		err := n.await(ctx, func(v *control.View) bool {
			me, ok := v.Map().Node(n.record.Node)
			upTo = v.Map().Version() - 1 // this incarnation began under a map of its own
			return ok && me.Epoch == n.epoch()
		})
		if err == nil {
			err = n.feeds.Restored(ctx)
		}
		if err == nil {
			err = n.target.Restored(ctx, upTo)
		}
		if err != nil {
			return err
		}
	}
	if !n.restored {
		return nil
	}
	return os.Remove(filepath.Join(n.cfg.Dir, restoredBase))
}
