package clusterspace

import (
	"net"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
)

// Disks are the mountpaths of the targets that have answered.
type Disks map[ais.NodeID][]api.Mountpath

// Survey is the space of the members at one moment. It never changes.
type Survey struct {
	view    *control.View
	members []*cmap.Node
	disks   Disks
	silent  []string      // members whose disks are not known
	chosen  *control.Auto // for disks that are only imagined, what the policy auto would mean

	// The disks in service, with three meanings of Free.
	now   []room.Disk // garbage and the files for a backup are gone
	coded []room.Disk // so are the copies that wait for coding
	empty []room.Disk // so is all data of the cluster, but not that of other programs

	used, uncodedBytes, vacuum, backup int64 // see api.Space
	live                               int64 // the part of used that is not garbage
	coding                             int64 // the part of uncodedBytes whose space will return
}

// Of returns the survey of a cluster's members.
func Of(view *control.View, disks Disks) *Survey { return of(view, view.Map().Members(), disks) }

func of(view *control.View, members []*cmap.Node, disks Disks) *Survey {
	s := &Survey{view: view, members: members, disks: disks}
	filesystems := map[filesystemID]*filesystem{}
	var order []*filesystem
	for _, n := range members {
		if len(disks[n.ID]) == 0 || slices.ContainsFunc(disks[n.ID], api.Mountpath.Unmeasured) {
			s.silent = append(s.silent, n.ID.String())
		}
		for _, m := range disks[n.ID] {
			s.used += m.Used - m.WaitingBytes
			s.live += m.Used - m.WaitingBytes - m.GarbageBytes
			s.uncodedBytes += m.UncodedBytes
			s.vacuum += m.GarbageBytes
			s.backup += m.WaitingBytes
			if m.State != api.StateEnabled {
				continue
			}
			id := filesystemOf(n, &m)
			if filesystems[id] == nil {
				filesystems[id] = &filesystem{}
				order = append(order, filesystems[id])
			}
			filesystems[id].add(n, &m)
		}
	}
	for _, f := range order {
		s.coding += f.coding
		s.now = append(s.now, f.divide(f.returning)...)
		s.coded = append(s.coded, f.divide(f.returning+f.coding)...)
		s.empty = append(s.empty, f.divide(f.used)...)
	}
	return s
}

// Known reports whether all members have reported their disks. Otherwise there is no figure.
func (s *Survey) Known() bool { return len(s.silent) == 0 && len(s.members) > 0 }

// Pooled reports whether a disk of a capacity pool is in service.
func (s *Survey) Pooled() bool {
	return slices.ContainsFunc(s.now, func(d room.Disk) bool { return d.Capacity })
}

// filesystemID is equal for mountpaths that share their space, also if they belong to several nodes with one address.
type filesystemID struct{ host, id string }

func filesystemOf(n *cmap.Node, m *api.Mountpath) filesystemID {
	host, _, err := net.SplitHostPort(n.Addresses.Cluster)
	if err != nil || m.Filesystem == "" {
		return filesystemID{n.ID.String(), m.ID}
	}
	return filesystemID{host, m.Filesystem}
}

// filesystem is the mountpaths that share some space.
type filesystem struct {
	disks      []room.Disk
	sharing    int   // how many they are, if the nodes do not say which
	size, free int64 // without the reserve; free is negative if that is in use
	// What the mountpaths take: in all, with garbage and files that go when space is short, and with copies that wait for coding.
	used, returning, coding int64
}

// garbageKept is the part of a disk's data that may be garbage although vacuum has done all that it does in a shortage.
const garbageKept = 25

// uncodedKept is how many bytes of a disk's copies may stay although urgent coding has done all that it does. They are
// too few to fill the data shards of a set evenly, and its padding would take what coding saves.
const uncodedKept = 4 * ais.ExtentMax

func (f *filesystem) add(n *cmap.Node, m *api.Mountpath) {
	f.disks = append(f.disks, room.Disk{Node: n.ID, Zone: n.Zone, Name: m.Path, Capacity: m.Pool == api.PoolCapacity, SlotsStay: m.SlotsStay})
	f.sharing = max(f.sharing, m.Sharing, len(f.disks))
	f.size = m.Total - m.Reserved
	f.free = m.Free - m.Reserved
	f.used += m.Used
	if m.SpaceWithheld { // a snapshot of the filesystem keeps what is removed
		return
	}
	f.returning += m.WaitingBytes + max(m.GarbageBytes-m.Used/garbageKept, 0)
	f.coding += max(m.UncodedBytes-uncodedKept, 0)
}

// divide gives each mountpath an equal part of the space, once so many bytes of theirs are freed.
func (f *filesystem) divide(freed int64) []room.Disk {
	disks := slices.Clone(f.disks)
	for i := range disks {
		disks[i].Size = f.size / int64(f.sharing)
		disks[i].Free = f.free/int64(f.sharing) + freed/int64(len(disks))
	}
	return disks
}

// Space returns the figures that need no usage of buckets.
func (s *Survey) Space() *api.Space {
	if !s.Known() {
		return &api.Space{Silent: s.silent}
	}
	return &api.Space{Room: new(s.Room(s.defaultPolicy())), UsedBytes: s.used, CodingBytes: s.uncodedBytes, VacuumBytes: s.vacuum, BackupBytes: s.backup}
}
