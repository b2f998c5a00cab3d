package xact

import (
	"encoding/json"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

// Checkpoint is the position of a leased job, as stored in Progress.Checkpoint.
type Checkpoint struct {
	At    string `json:"at,omitempty"`    // everything up to here is done; the kind defines the form
	Left  int64  `json:"left,omitempty"`  // objects before At that could not be processed
	First string `json:"first,omitempty"` // the first of them, with the reason
	Tries int    `json:"tries,omitempty"` // runs that ended without getting past At
	Why   string `json:"why,omitempty"`   // how the last of them ended
	// Last is the node of that run. The scheduler tries another node first.
	Last ais.NodeID `json:"last,omitzero"`
	// Epoch tells which process of its node was given the job. A later one may not know the newest checkpoint.
	Epoch ais.Epoch `json:"epoch,omitzero"`
}

// CheckpointOf reads a job's checkpoint. An unreadable one counts as none, so the job starts over.
func CheckpointOf(x *control.Xaction) Checkpoint {
	if x.Progress.Checkpoint == "" {
		return Checkpoint{}
	}
	var c Checkpoint
	if json.Unmarshal([]byte(x.Progress.Checkpoint), &c) != nil {
		return Checkpoint{}
	}
	return c
}

// progressWith is a job's progress with another checkpoint.
func progressWith(x *control.Xaction, c Checkpoint) *control.Progress {
	p := x.Progress
	p.Checkpoint = checkpointText(c)
	return &p
}

// whyMax is how much of a reason is kept.
const whyMax = 500

// checkpointText is the form in which a checkpoint is kept; "" for one that says nothing.
func checkpointText(c Checkpoint) string {
	if c == (Checkpoint{}) {
		return ""
	}
	c.Why, c.First = cut(c.Why), cut(c.First)
	return mustJSON(c)
}

func mustJSON(checkpoint any) string {
	b, err := json.Marshal(checkpoint)
	if err != nil {
		panic(ais.Errorf(ais.Internal, "a checkpoint: %w", err))
	}
	return string(b)
}

// cut shortens a reason to what is kept of it.
func cut(why string) string {
	return strings.ToValidUTF8(why[:min(len(why), whyMax)], "")
}
