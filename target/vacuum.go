package target

import (
	"context"
	"encoding/binary"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/mountpath/volume"
)

// Garbage gives the volumes of each mountpath that are worth a vacuum, the most urgent first.
func (t *Target) Garbage() map[ais.MountpathID][]volume.Garbage {
	all := map[ais.MountpathID][]volume.Garbage{}
	for m, st := range t.disks.Serving() {
		all[m.Path.ID] = st.Garbage()
	}
	return all
}

// Sweep returns the sweep of a mountpath in service.
func (t *Target) Sweep(at ais.MountpathID) (volume.Sweep, error) {
	st, err := t.disks.Store(at)
	return volume.NewSweep(st).With(writers{t}), err
}

// writers implements volume.Writers by the cluster map. A wrong answer costs only the sending of a payload again.
type writers struct{ t *Target }

func (x writers) Ended(w ais.WriteID) bool {
	n, ok := x.t.cluster.Load().Node(ais.NodeID(binary.BigEndian.Uint64(w[:])))
	return !ok || n.State != cmap.Alive || n.Epoch > w.Epoch()
}

// Vacuum empties a volume, as volume.Store.Vacuum says. One whose mountpath is gone needs none.
func (t *Target) Vacuum(ctx context.Context, at ais.MountpathID, id ais.VolumeID, walked func(bytes int64)) error {
	st, err := t.disks.Store(at)
	if ais.IsKind(err, ais.NotFound) {
		return nil
	} else if err != nil {
		return err
	}
	return st.Vacuum(ctx, id, walked)
}
