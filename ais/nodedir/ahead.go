package nodedir

import (
	"encoding/json"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

const aheadBase = "ahead"

// aheadFile records that the node's stores had records from beyond the control state. It stays after the cluster has
// passed them, until the operator has checked the buckets.
type aheadFile struct {
	Used    control.Position `json:"used"`
	Buckets []ais.BucketID   `json:"buckets,omitempty"`
}

// AheadError stops a node whose stores have map versions or bucket ids that its cluster has yet to give out.
type AheadError struct {
	Generation ais.Generation // the cluster needs a higher one
	Alone      bool           // the next start begins that by itself
}

func (e AheadError) Error() string {
	return fmt.Sprintf("the disks of this node have newer records than the cluster's control state, which was restored: stop all nodes, "+
		"run 'ais cluster force-new --config FILE --after-generation %d' on the node that was primary, and start them again", e.Generation)
}

// AheadFile is the name of the file that RecordAhead writes.
func (d *Dir) AheadFile() string { return filepath.Join(d.Path, aheadBase) }

// readAhead takes a damaged file for none: the stores show the same again, unless the cluster has passed them.
func (d *Dir) readAhead() (found aheadFile, err error) {
	text, err := d.Machine.FS.ReadFile(d.AheadFile())
	if err != nil && !errors.Is(err, fs.ErrNotExist) && !damaged(err) {
		return aheadFile{}, ais.Errorf(ais.Unavailable, "%w", err)
	}
	if err != nil || json.Unmarshal(text, &found) != nil {
		return aheadFile{}, nil
	}
	return found, nil
}

// RecordAhead keeps the stores from serving until the cluster has a generation above that of used. It returns the
// AheadError with which the node must stop, or why it could not be recorded.
func (d *Dir) RecordAhead(used control.Position, buckets []ais.BucketID) error {
	found, err := d.readAhead()
	if err != nil {
		return err
	}
	found.Used = found.Used.Max(used)
	found.Buckets = slices.Compact(slices.Sorted(slices.Values(slices.Concat(found.Buckets, buckets))))
	text, err := json.Marshal(found)
	if err == nil {
		err = d.FS.WriteFileSync(d.AheadFile(), text)
	}
	if err != nil {
		return ais.Errorf(ais.Unavailable, "record that the disks are newer than the control state: %w", err)
	}
	return AheadError{Generation: found.Used.Generation, Alone: d.Alone}
}

// MustPass reports whether an earlier start has found the stores ahead, and a generation is not above theirs.
func (d *Dir) MustPass(g ais.Generation) bool {
	return d.ahead.Used.Generation != 0 && d.ahead.Used.Generation >= g
}

// SuspectBuckets returns the buckets that RecordAhead has named, until the operator removes its file.
func (d *Dir) SuspectBuckets() []ais.BucketID {
	if len(d.ahead.Buckets) == 0 {
		return nil
	}
	if _, err := d.Machine.FS.Stat(d.AheadFile()); errors.Is(err, fs.ErrNotExist) {
		return nil
	}
	return d.ahead.Buckets
}

// usedPosition returns the furthest that a cluster is known to have come: by the record, the stores, the spare of the log,
// and the copies on the mountpaths. A new generation must exceed it, even if it starts from an older state.
func (d *Dir) usedPosition(cluster ais.ClusterID) control.Position {
	used := d.ahead.Used.Max(control.Position{Generation: d.Record.Generation})
	for _, s := range d.otherStates(nil) {
		if s.view.Cluster().ID == cluster {
			used = used.Max(s.view.Position())
		}
	}
	return used
}
