package block

import (
	"context"
	"maps"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/proxy/block/chunk"
	"github.com/ais/ais/proxy/block/scsi"
)

// lookEvery is how often the lease is checked, and a failed proposal repeated.
const lookEvery = 200 * time.Millisecond

// export is a device during one period of ownership.
type export struct {
	owner     control.DeviceOwner
	revision  ais.ControlIndex
	ctx       context.Context // of all its units; once it has ended, only a new claim reopens the device
	close     context.CancelFunc
	disk      *chunk.Disk
	unit      *scsi.Unit
	snapshots map[uint64]*scsi.Unit // by layer
}

// follow keeps the exports in line with the control state until ctx ends.
func (s *Service) follow(ctx context.Context) {
	for ctx.Err() == nil {
		changed := s.config.State.Changed()
		if s.reconcile(ctx, s.config.State.View()) {
			s.access.Recheck(ctx)
		}
		await(ctx, changed)
	}
}

func await(ctx context.Context, changed <-chan struct{}) {
	flow.Pause(ctx, lookEvery, changed)
}

// owns reports whether this incarnation is the live owner of a device.
func (s *Service) owns(v *control.View, d *control.Device) bool {
	owner, ok := v.OwnerOf(d)
	return ok && owner.Node == s.config.State.Self() && owner.Epoch == s.config.Epoch()
}

// reconcile opens and closes units, and reports whether the record of an open device has changed. A node without a lease
// closes all: it may be cut off, and its initiators would wait for it instead of finding the next owner.
func (s *Service) reconcile(ctx context.Context, v *control.View) (changed bool) {
	leased := s.config.State.Lease() == nil
	s.mu.Lock()
	defer s.mu.Unlock()
	for id, e := range s.exports {
		d, err := v.DeviceByID(id)
		claimed := err != nil || d.Owner != e.owner
		if (claimed || !leased || !s.owns(v, d)) && e.ctx.Err() == nil {
			e.close()
			s.config.Log.Info("block device closed", "device", id, "lease", leased)
		}
		if claimed {
			delete(s.exports, id)
		}
	}
	s.noteNewDevices(v)
	for _, d := range v.Devices() {
		e := s.exports[d.ID]
		if e == nil && leased && s.owns(v, d) {
			e = &export{owner: d.Owner, snapshots: map[uint64]*scsi.Unit{}}
			e.ctx, e.close = context.WithCancel(ctx)
			disk, before := s.Chunks.Open(d), s.before[d.ID]
			e.disk = disk
			s.surveys.Go(func() { disk.Survey(e.ctx, before) })
			e.unit, s.exports[d.ID] = scsi.NewUnit(e.ctx, disk), e
			s.config.Log.Info("block device opened", "device", d.ID, "name", d.Name)
		}
		if e != nil && e.revision != d.Revision {
			e.revision, changed = d.Revision, true
			s.reconcileSnapshots(e, d)
		}
	}
	s.metrics.keep(v)
	return changed
}

// noteNewDevices remembers the last map before each device that this node sees created.
func (s *Service) noteNewDevices(v *control.View) {
	maps.DeleteFunc(s.before, func(id ais.BucketID, _ ais.MapVersion) bool {
		_, err := v.DeviceByID(id)
		return err != nil
	})
	for _, d := range v.Devices() {
		if s.last != nil && s.last.Map() != nil && s.last.Index() < ais.ControlIndex(d.ID) { // the id is the index of its creation
			s.before[d.ID] = s.last.Map().Version()
		}
	}
	s.last = v
}

func (s *Service) reconcileSnapshots(e *export, d *control.Device) {
	for layer, unit := range e.snapshots {
		if !d.HasSnapshotIn(layer, layer+1) {
			unit.Close()
			delete(e.snapshots, layer)
		}
	}
	for i := range d.Snapshots {
		if snapshot := &d.Snapshots[i]; e.snapshots[snapshot.Layer] == nil {
			e.snapshots[snapshot.Layer] = scsi.NewUnit(e.ctx, e.disk.OpenSnapshot(d, snapshot))
		}
	}
}

// unit returns the open unit of a device or of its snapshot, or nil.
func (s *Service) unit(d *control.Device, snapshot *control.DeviceSnapshot) *scsi.Unit {
	s.mu.Lock()
	defer s.mu.Unlock()
	switch e := s.exports[d.ID]; {
	case e == nil || e.owner != d.Owner || e.ctx.Err() != nil:
		return nil
	case snapshot != nil:
		return e.snapshots[snapshot.Layer]
	default:
		return e.unit
	}
}

// closed reports whether this node has closed a device since its last claim.
func (s *Service) closed(d *control.Device) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	e := s.exports[d.ID]
	return e != nil && e.owner == d.Owner && e.ctx.Err() != nil
}

// propose announces this node's listeners and claims devices until ctx ends.
func (s *Service) propose(ctx context.Context, portal, access string) {
	state := s.config.State
	for ctx.Err() == nil {
		changed, v := state.Changed(), state.View()
		self := control.BlockEndpoint{Node: state.Self(), Epoch: s.config.Epoch(), Portal: portal, Access: access}
		var commands []control.Command
		switch endpoints := v.BlockEndpoints(); {
		case state.Lease() != nil:
		case slices.Contains(endpoints, self):
			for _, d := range v.Devices() {
				if s.owns(v, d) && s.closed(d) {
					commands = append(commands, claim(d, self))
				}
			}
			for _, d := range share(v, endpoints, self.Node) {
				commands = append(commands, claim(d, self))
			}
		default:
			if n, ok := v.Map().Node(self.Node); ok && n.Epoch == self.Epoch && !n.Planned() && !n.Still() {
				commands = append(commands, control.BlockAnnounce{Endpoint: self})
			}
		}
		if err := s.proposeAll(ctx, commands); err != nil {
			s.config.Log.Debug("cannot announce this node or claim a block device", "err", err)
			changed = nil // a refusal is a log entry too
		}
		await(ctx, changed)
	}
}

func claim(d *control.Device, self control.BlockEndpoint) control.Command {
	return control.DeviceClaim{ID: d.ID, Token: d.Token, Node: self.Node, Epoch: self.Epoch}
}

// proposeAll proposes several commands at once, so that they share the syncs of the log.
func (s *Service) proposeAll(ctx context.Context, commands []control.Command) (failed error) {
	const atOnce = 32
	for batch := range slices.Chunk(commands, atOnce) {
		results := make(chan error, len(batch))
		for _, c := range batch {
			go func() {
				_, _, err := s.config.State.Propose(ctx, c)
				results <- err
			}()
		}
		for range batch {
			if err := <-results; err != nil {
				failed = err
			}
		}
	}
	return failed
}

// share deals the devices without a live owner to the access nodes with the fewest, and returns those of one node. All
// nodes compute the same from the same state.
func share(v *control.View, endpoints []control.BlockEndpoint, node ais.NodeID) (mine []*control.Device) {
	owned := map[ais.NodeID]int{}
	var orphans []*control.Device
	for _, d := range v.Devices() {
		if owner, ok := v.OwnerOf(d); ok {
			owned[owner.Node]++
		} else if d.State == control.DeviceReady {
			orphans = append(orphans, d)
		}
	}
	for _, d := range orphans {
		var least ais.NodeID
		for _, e := range endpoints {
			if e.Access != "" && (least == 0 || owned[e.Node] < owned[least]) {
				least = e.Node
			}
		}
		if owned[least]++; least == node {
			mine = append(mine, d)
		}
	}
	return mine
}
