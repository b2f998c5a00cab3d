package serverimport

import (
	"context"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/room"
)

// spaceNeed compares what is not yet copied with the room of the cluster.
type spaceNeed struct {
	rooms []api.Room // the default policy first; empty if the room is not known
	bytes int64      // of the objects
	takes int64      // their disk space
	part  float64    // of the cluster's capacity, each by its policy
}

func newSpaceNeed(ctx context.Context, c *api.Client) (spaceNeed, error) {
	space, err := c.Space(ctx)
	if err != nil {
		return spaceNeed{}, err
	}
	return spaceNeed{rooms: space.Policies}, nil
}

// add counts objects for a bucket with a policy. "" is the default.
func (e *spaceNeed) add(bytes int64, policy string) {
	e.bytes += bytes
	if len(e.rooms) == 0 {
		return
	}
	r := e.rooms[max(slices.IndexFunc(e.rooms, func(r api.Room) bool { return r.Policy == policy }), 0)]
	e.takes += takes(r, bytes)
	e.part += float64(bytes) / float64(max(r.CapacityBytes, 1))
}

func takes(r api.Room, bytes int64) int64 {
	stored, _ := ais.ParsePolicy(r.StoredAs) // it is copies or a code, or empty if no disk is in service
	return room.Estimate{Policy: stored}.Takes(bytes)
}

// left returns the room under the default policy after the import. It is negative if the objects do not fit.
func (e *spaceNeed) left() int64 {
	return e.rooms[0].Bytes - int64(e.part*float64(e.rooms[0].CapacityBytes))
}

func (e *spaceNeed) short() bool { return len(e.rooms) > 0 && e.left() < 0 }

// check refuses objects that fit under no policy. Others may fit after all, if they can be compressed.
func (e *spaceNeed) check() error {
	if len(e.rooms) == 0 || slices.ContainsFunc(e.rooms, func(r api.Room) bool { return r.Bytes >= e.bytes }) {
		return nil
	}
	return ais.Errorf(ais.Exhausted, "the import needs %d MiB, and the cluster has room for %d MiB: add a disk or a node", e.bytes>>20, e.rooms[0].Bytes>>20)
}

func (e *spaceNeed) describe(report *Report) {
	if len(e.rooms) == 0 {
		return
	}
	r := e.rooms[0]
	report.Needed = e.takes
	report.Free = takes(r, r.Bytes)
	report.Room = &api.RoomChange{BeforeBytes: r.Bytes, BeforeAs: r.StoredAs, AfterBytes: max(e.left(), 0), AfterAs: r.StoredAs}
}
