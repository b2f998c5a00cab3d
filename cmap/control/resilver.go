package control

import (
	"encoding/base64"
	"encoding/binary"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// KindResilver is the kind of the xactions by which targets move slots among their own disks: one target if the scope
// names it, else all. Each says when it is done; who has is in the checkpoint. The first that sees all done ends the job.
const KindResilver = "resilver"

// ResilverPart is what a target has to say of its part.
type ResilverPart struct {
	Target         ais.NodeID
	Run            string // the newest run, by which slots move; "" if there was none
	Known          bool   // all has been said of it, in one job or another: the register may forget that
	Ended          int64  // of the run, in Unix milliseconds; 0: it goes on
	Done           bool   // no slot lies where it is not to lie
	Objects, Bytes int64  // copied by the run
	NewID          func() string
}

// shortID spells a node id in 11 bytes instead of 16, so that 1,365 of them fit into a checkpoint.
func shortID(id ais.NodeID) string {
	return base64.RawURLEncoding.EncodeToString(binary.BigEndian.AppendUint64(nil, uint64(id)))
}

// Resilvered reports whether a target has finished its part of a resilver.
func (x *Xaction) Resilvered(id ais.NodeID) bool {
	words := strings.Fields(x.Progress.Checkpoint)
	return slices.Contains(words, shortID(id)) || slices.Contains(words, id.String())
}

// Resilvers reports whether a job is a resilver in which a target has a part.
func (x *Xaction) Resilvers(id ais.NodeID) bool {
	return x.Kind == KindResilver && (x.Scope.Target == 0 || x.Scope.Target == id)
}

// ResilverStopped reports whether an operator has stopped the newest resilver of a target: nothing moves until another
// begins.
func (v *View) ResilverStopped(id ais.NodeID) bool {
	for _, x := range slices.Backward(v.xactions) {
		if x.Resilvers(id) {
			return x.State == XactionAborted
		}
	}
	return false
}

// resilvering are the targets that a job waits for: those that live, but for one that it is all about.
func (v *View) resilvering(x *Xaction) (ids []ais.NodeID) {
	for _, n := range v.nodes.Targets() {
		if x.Resilvers(n.ID) && (n.State != cmap.Down && n.State != cmap.Out || x.Scope.Target == n.ID) && !x.Resilvered(n.ID) {
			ids = append(ids, n.ID)
		}
	}
	return ids
}

// NextResilver is what the register still lacks of what a target has to say about its resilver; nil if it is as it must
// be. The target proposes it, and asks again. now is in Unix milliseconds.
func NextResilver(v *View, part *ResilverPart, now int64) Command {
	known := part.Known || part.Run == ""
	for _, x := range v.xactions {
		if x.Kind == KindResilver && x.Scope.Target != 0 && !x.State.Finished() {
			if _, ok := v.nodes.Node(x.Scope.Target); !ok { // whoever sees it first says so
				return XactionUpdate{ID: x.ID, Revision: x.Revision, State: XactionAborted, Error: "its target has left the cluster", Time: now}
			}
		}
		if !x.Resilvers(part.Target) {
			continue
		}
		known = known || x.Key == part.Run
		if x.State.Finished() {
			continue
		}
		u := XactionUpdate{ID: x.ID, Revision: x.Revision, State: XactionRunning, Time: now}
		if x.Resilvered(part.Target) {
			if len(v.resilvering(x)) == 0 {
				u.State = XactionCompleted
				return u
			}
			continue
		}
		known = true // what it does now is a part of this one
		switch {
		case part.Done:
			p := x.Progress
			if part.Run != "" && (x.Key == part.Run || part.Ended == 0 || x.Created <= part.Ended) { // the run was a part of it
				p.Objects, p.Bytes = p.Objects+part.Objects, p.Bytes+part.Bytes
			}
			p.Checkpoint = strings.TrimSpace(p.Checkpoint + " " + shortID(part.Target))
			u.Progress = &p
			return u
		case x.State != XactionRunning:
			return u
		}
	}
	if known {
		return nil
	}
	return XactionCreate{Xaction: Xaction{ID: part.NewID(), Key: part.Run, Kind: KindResilver, Scope: XactionScope{Target: part.Target}, Created: now}}
}
