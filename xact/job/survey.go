package job

import (
	"cmp"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
)

// Further stages of a Share.
const (
	Silent  Stage = "silent"  // the target has not answered
	Stopped Stage = "stopped" // the job was aborted before the target had finished
)

const (
	// SharesBytes bounds the shares in a job's record. That is room for about 100 targets.
	SharesBytes = 8 << 10
	asksAtOnce  = 64
)

// Share is one target's part of a fleet job.
type Share struct {
	Node                   ais.NodeID
	Stage                  Stage
	Objects, Bytes         int64 // received
	ObjectsSent, BytesSent int64
	Slots, SlotsTotal      int64
	Started, Ended         int64  // Unix milliseconds
	Why                    string // its error, or what it waits for; not recorded
}

// Survey is the state of a fleet job on its targets.
type Survey struct {
	Shares         []Share // in the order of node ids
	Objects, Bytes int64   // received by all targets
	Waiting        string  // why no target makes progress
}

// AskEach returns a share for each target. It calls ask, concurrently, for those that are neither down nor out.
func AskEach(targets []*cmap.Node, ask func(*Share) error) []Share {
	return flow.Map(len(targets), asksAtOnce, func(i int) Share {
		n := targets[i]
		s := Share{Node: n.ID, Stage: Waiting}
		if n.State == cmap.Down || n.State == cmap.Out {
			s.Stage, s.Why = Silent, "it is "+n.State.String()
		} else if err := ask(&s); err != nil {
			s.Stage, s.Why = Silent, err.Error()
		}
		return s
	})
}

// Slots returns how many slots are done, and how many there are to do in all.
func (s Survey) Slots() (done, total int64) {
	for _, p := range s.Shares {
		done, total = done+p.Slots, total+p.SlotsTotal
	}
	return done, total
}

// Final returns the record of a job that ends in a state at a time in Unix milliseconds. If not all shares fit, it
// keeps those that moved the most data.
func (s Survey) Final(state control.XactionState, now int64) *control.Progress {
	shares := slices.Clone(s.Shares)
	slices.SortStableFunc(shares, func(a, b Share) int { return cmp.Compare(b.Bytes+b.BytesSent, a.Bytes+a.BytesSent) })
	var words []string
	size := 0
	for _, p := range shares {
		switch {
		case p.Stage == Silent || p.Stage == Done:
		case state == control.XactionCompleted:
			p.Stage, p.Slots, p.Started, p.Ended = Done, p.SlotsTotal, cmp.Or(p.Started, now), now
		default:
			p.Stage, p.Ended = Stopped, now
		}
		word := p.Word()
		if size += len(word) + 1; size > SharesBytes {
			break
		}
		words = append(words, word)
	}
	return &control.Progress{Objects: s.Objects, Bytes: s.Bytes, Checkpoint: strings.Join(words, " ")}
}

// Word encodes a share for a checkpoint, which is a list of words separated by spaces:
//
//	NODE,STAGE,OBJECTS,BYTES,OBJECTS_SENT,BYTES_SENT,SLOTS,SLOTS_TOTAL,STARTED,ENDED
//
// The first release keeps bare node ids in the checkpoint of a resilver, and ignores other words.
func (p Share) Word() string {
	return fmt.Sprintf("%s,%s,%d,%d,%d,%d,%d,%d,%d,%d", p.Node, p.Stage, p.Objects, p.Bytes, p.ObjectsSent, p.BytesSent,
		p.Slots, p.SlotsTotal, p.Started, p.Ended)
}

// Recorded returns what the record of a fleet job holds.
func Recorded(x *control.Xaction) Survey {
	s := Survey{Objects: x.Progress.Objects, Bytes: x.Progress.Bytes}
	for word := range strings.FieldsSeq(x.Progress.Checkpoint) {
		var p Share
		node, rest, _ := strings.Cut(word, ",")
		_, err := fmt.Sscan(strings.ReplaceAll(rest, ",", " "), &p.Stage, &p.Objects, &p.Bytes, &p.ObjectsSent, &p.BytesSent,
			&p.Slots, &p.SlotsTotal, &p.Started, &p.Ended)
		if err != nil || p.Node.UnmarshalText([]byte(node)) != nil {
			continue
		}
		if p.Stage == Silent {
			p.Why = "it did not answer when the job ended"
		}
		s.Shares = append(s.Shares, p)
	}
	slices.SortFunc(s.Shares, func(a, b Share) int { return cmp.Compare(a.Node, b.Node) })
	return s
}
