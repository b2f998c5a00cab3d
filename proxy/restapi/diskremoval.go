package restapi

import (
	"context"
	"net/http"
	"path/filepath"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/target/tolerance"
)

// namedDisk is a mountpath as its node reports it.
type namedDisk struct {
	api.Mountpath
	node ais.NodeID
	id   ais.MountpathID
}

// diskNamed asks a node for a mountpath, by its directory or id.
func (h *Handler) diskNamed(ctx context.Context, node ais.NodeID, name string) (*namedDisk, error) {
	ctx, cancel := context.WithTimeout(ctx, confirmTries*askMax)
	defer cancel()
	report, err := h.config.Peers.Node(ctx, node)
	if err != nil {
		return nil, err
	}
	if len(report.Mountpaths) == 0 && report.Unready != "" {
		return nil, ais.Errorf(ais.Unavailable, "node %s has not opened its disks yet", node)
	}
	i := slices.IndexFunc(report.Mountpaths, func(m api.Mountpath) bool { return m.Path == filepath.Clean(name) || m.ID == name })
	if i < 0 {
		return nil, ais.Errorf(ais.NotFound, "node %s has no mountpath %q; 'ais show storage %s' lists them", node, name, node)
	}
	disk := &namedDisk{Mountpath: report.Mountpaths[i], node: node}
	return disk, disk.id.UnmarshalText([]byte(disk.ID))
}

func (d *namedDisk) removal() tolerance.Removal {
	return tolerance.Removal{Disks: map[ais.NodeID][]ais.MountpathID{d.node: {d.id}}}
}

// checkOfflineDisk refuses to give up a disk that is out of service and may hold a last copy.
func (h *Handler) checkOfflineDisk(ctx context.Context, node ais.NodeID, name string) error {
	disk, err := h.diskNamed(ctx, node, name)
	if err != nil || !isOffline(&disk.Mountpath) {
		return err
	}
	impact := h.confirmedImpact(ctx, disk.removal())
	return refuseLoss(h.config.State.View(), impact, "mountpath "+disk.Path)
}

// checkOfflineDisks is checkOfflineDisk for a node that is to leave, because a decommission moves nothing off such disks.
func (h *Handler) checkOfflineDisks(ctx context.Context, node ais.NodeID) error {
	asking, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	report, err := h.config.Peers.Node(asking, node)
	if err != nil {
		return nil // a silent node stays in the map for as long as it may be needed
	}
	for _, m := range report.Mountpaths {
		if !isOffline(&m) {
			continue
		}
		if err := h.checkOfflineDisk(ctx, node, m.ID); err != nil {
			return err
		}
	}
	return nil
}

// forgetDisk takes a disk that is out of service off its node's list. Giving up a last copy must be forced.
func (h *Handler) forgetDisk(w http.ResponseWriter, r *http.Request, disk *namedDisk, in api.MountpathChange) ([]api.Mountpath, error) {
	if !isOffline(&disk.Mountpath) {
		return nil, ais.Errorf(ais.Precondition, "mountpath %s is %s: detach it", disk.Path, disk.State)
	}
	view := h.config.State.View()
	impact := h.confirmedImpact(r.Context(), disk.removal())
	if !in.Force {
		if err := refuseLoss(view, impact, "mountpath "+disk.Path); err != nil {
			return nil, err
		}
	} else if err := h.prepareLoss(r, impact); err != nil {
		return nil, err
	}
	warn(w, describeLosses(view, impact)...)
	// The node knows only its own disks, so its check counts only where the survey cannot replace it.
	in.Force = in.Force || impact.Assessed
	in.Path = disk.ID
	return h.config.Operator.ChangeMountpath(r.Context(), disk.node, api.ForgetMountpath, in)
}

// retireDisk disables or detaches a disk. Without force, one in service is drained first, so nothing can be lost.
func (h *Handler) retireDisk(w http.ResponseWriter, r *http.Request, node ais.NodeID, verb api.MountpathVerb, in api.MountpathChange) ([]api.Mountpath, error) {
	disk, err := h.diskNamed(r.Context(), node, in.Path)
	if err != nil {
		return nil, err
	}
	if isOffline(&disk.Mountpath) && verb == api.DetachMountpath {
		return h.forgetDisk(w, r, disk, in)
	}
	if in.Force {
		impact := h.confirmedImpact(r.Context(), disk.removal())
		warn(w, describeLosses(h.config.State.View(), impact)...)
	}
	return h.config.Operator.ChangeMountpath(r.Context(), node, verb, in)
}
