package diskservice

import (
	"context"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/target"
)

const (
	// sparePart of each disk is not planned with, because clients go on writing while data moves.
	sparePart = 10
	// leastKept is the part of its share that a node keeps in any case.
	leastKept = 0.01
)

// load is what some disks hold, in bytes.
type load struct {
	movable float64 // follows the node's share: slots, and the shards of sets that leave out some member
	bound   float64 // the shards of sets that need every member
}

func (l load) plus(o load) load { return load{l.movable + o.movable, l.bound + o.bound} }

func (l load) times(f float64) load { return load{l.movable * f, l.bound * f} }

// outlook is the data of a node, and the room for it in bytes.
type outlook struct {
	staying   load // on the enabled disks
	displaced load // on the others
	room      float64
	elsewhere float64 // the room on the other members
}

// kept returns the part of its share with which the node can take in the displaced data. What it gives up is freed only
// when the map has settled, after the repair, so that space does not count. It gives up no more than the others can take.
func (o outlook) kept() float64 {
	if o.displaced.movable == 0 {
		return 1
	}
	fitsHere := (o.room - o.displaced.bound) / o.displaced.movable
	fitsElsewhere := o.elsewhere / (o.staying.movable + o.displaced.movable)
	return min(1, max(fitsHere, 1-fitsElsewhere, leastKept))
}

// growth returns the factor by which the node's share may grow.
func (o outlook) growth() float64 { return 1 + o.room/max(o.staying.movable, 1) }

// scaled returns the capacity that leaves a node a part of its share, beside the capacity of the other members.
func scaled(capacity, others int64, kept float64) int64 {
	share := kept * float64(capacity) / float64(capacity+others)
	return int64(float64(others) * share / (1 - share))
}

// capacityOfOthers is in bytes.
func capacityOfOthers(m *cmap.Map, self ais.NodeID) (sum int64) {
	for _, n := range m.Members() {
		if n.ID != self {
			sum += int64(n.Capacity) << 20
		}
	}
	return sum
}

// roomOn returns the bytes that can be planned with on the enabled disks of a node.
func roomOn(disks ...api.Mountpath) (room float64) {
	for _, d := range disks {
		if d.State == api.StateEnabled {
			room += float64(max(0, d.Free-d.Reserved-d.Total/sparePart)) / float64(max(d.Sharing, 1))
		}
	}
	return room
}

// peerDisks returns the disks of each other target that is alive and answers.
func (s *Service) peerDisks(ctx context.Context, m *cmap.Map) (peers [][]api.Mountpath) {
	for id, report := range s.Reports(ctx, m) {
		n, ok := m.Node(id)
		if ok && n.State == cmap.Alive && id != s.State.Self() {
			peers = append(peers, report.Mountpaths)
		}
	}
	return peers
}

// outlook measures the disks of this node that can be read.
func (s *Service) outlook(ctx context.Context, t *target.Target) outlook {
	o := outlook{room: roomOn(s.Report(ctx, t)...)}
	for _, st := range t.Disks().BriefStatus() {
		held := s.shardLoad(st.Path.ID)
		held.movable += float64(st.Stats.Live + st.Stats.Index)
		if st.Path.State() == mountpath.Enabled {
			o.staying = o.staying.plus(held)
		} else if st.Err == nil {
			o.displaced = o.displaced.plus(held)
		}
	}
	return o
}

func (s *Service) shardLoad(id ais.MountpathID) (l load) {
	folder := s.Sets.Folder(id)
	if folder == nil {
		return l
	}
	members := len(s.State.Map().Members())
	for listed := range folder.From(0) {
		v := listed.Volume
		set, _ := v.Shard()
		data, parity, _ := set.Shape()
		if data+parity < members {
			l.movable += float64(folder.Size(v))
		} else {
			l.bound += float64(folder.Size(v))
		}
	}
	return l
}
