package restapi

import (
	"context"
	"fmt"
	"net/http"
	"path/filepath"
	"slices"
	"strings"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/plural"
	"github.com/ais/ais/target/tolerance"
)

func (h *Handler) getMountpaths(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	id, err := h.nodeNamed(chi.URLParam(r, "node"))
	if err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(r.Context(), askMax)
	defer cancel()
	report, err := h.config.Peers.Node(ctx, id)
	if err != nil {
		return err
	}
	disks := showDisksTo(askedOf(r).caller, report.shownDisks())
	if slices.ContainsFunc(disks, func(m api.Mountpath) bool { return isOffline(&m) }) {
		addMissedShards(disks, h.impact(r.Context(), tolerance.Removal{}).Repair)
	}
	return answer(w, http.StatusOK, api.Mountpaths{Mountpaths: disks})
}

// changeMountpath has a node do something about one of its disks.
func (h *Handler) changeMountpath(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "dry_run")
	if err != nil {
		return err
	}
	dryRun, err := readBool(query, "dry_run")
	auditDryRun(r, dryRun)
	if err != nil {
		return err
	}
	id, err := h.nodeNamed(chi.URLParam(r, "node"))
	if err != nil {
		return err
	}
	verb := api.MountpathVerb(chi.URLParam(r, "verb"))
	if !slices.Contains([]api.MountpathVerb{api.AttachMountpath, api.DetachMountpath, api.DisableMountpath, api.EnableMountpath, api.PoolMountpath, api.AcceptMountpathLoss}, verb) {
		return ais.Errorf(ais.NotFound, "unknown mountpath operation %.40q: use attach, detach, disable, enable, pool or accept-loss", verb)
	}
	var in api.MountpathChange
	if err := readBody(r, &in); err != nil {
		return err
	}
	if in.Path == "" {
		return ais.Errorf(ais.Invalid, "path: name the mountpath")
	}
	if err := checkPool(verb, in); err != nil {
		return err
	}
	if (verb == api.DetachMountpath || verb == api.DisableMountpath) && !in.Force {
		h.wakeDisks(r.Context())
	}
	if verb == api.DetachMountpath && !in.Force {
		if err := h.checkDiskSpared(r, id, in.Path); err != nil {
			return err
		}
	}
	if dryRun {
		return h.previewMountpath(w, r, id, verb, in)
	}
	var all []api.Mountpath
	retires := verb == api.DetachMountpath || verb == api.DisableMountpath
	if retires {
		all, err = h.retireDisk(w, r, id, verb, in)
	} else {
		all, err = h.config.Operator.ChangeMountpath(r.Context(), id, verb, in)
	}
	if err != nil {
		return err
	}
	if retires || verb == api.PoolMountpath || in.Pool == api.PoolCapacity {
		warn(w, diskCost(h.config.State.View(), id, all)...)
	}
	return answer(w, http.StatusOK, api.Mountpaths{Mountpaths: append([]api.Mountpath{}, all...)})
}

// previewMountpath answers a dry run with the node's disks as they are, and with the warnings of the change.
func (h *Handler) previewMountpath(w http.ResponseWriter, r *http.Request, id ais.NodeID, verb api.MountpathVerb, in api.MountpathChange) error {
	if verb != api.DetachMountpath && verb != api.DisableMountpath || in.Force {
		return ais.Errorf(ais.Invalid, "dry_run is supported only for detach and disable, without force")
	}
	ctx, cancel := context.WithTimeout(r.Context(), askMax)
	defer cancel()
	report, err := h.config.Peers.Node(ctx, id)
	if err != nil {
		return err
	}
	left := slices.DeleteFunc(slices.Clone(report.Mountpaths), func(m api.Mountpath) bool { return m.Path == filepath.Clean(in.Path) || m.ID == in.Path })
	enabled := func(m api.Mountpath) bool { return m.State == api.StateEnabled }
	switch {
	case len(left) == len(report.Mountpaths):
		return ais.Errorf(ais.NotFound, "node %s has no mountpath %q", id, in.Path)
	case slices.ContainsFunc(report.Mountpaths, enabled) && !slices.ContainsFunc(left, enabled):
		return ais.Errorf(ais.Precondition, "mountpath %s is the last disk in service on node %s: attach another first", in.Path, id)
	}
	if verb == api.DetachMountpath {
		if err := h.checkOfflineDisk(r.Context(), id, in.Path); err != nil {
			return err
		}
	}
	warn(w, diskCost(h.config.State.View(), id, left)...)
	return answer(w, http.StatusOK, api.Mountpaths{Mountpaths: report.Mountpaths})
}

func (r *NodeReport) shownDisks() []api.Mountpath {
	if len(r.Starting) > 0 {
		return r.Starting
	}
	return r.Mountpaths
}

// notedState does not call a disk lost that is reopening, because the remedy for a lost one is to replace it.
func notedState(m *api.Mountpath) string {
	if m.Paused && m.Reopening != nil {
		return "paused"
	}
	return m.State
}

// mountpathNote is what an operator should know of a disk; "" is nothing.
func mountpathNote(m *api.Mountpath, node ais.NodeID) string {
	var says []string
	if m.Reopening != nil {
		says = append(says, m.Reopening.String())
	} else if m.State == api.StateLost && m.Error != "" {
		says = append(says, m.Error)
	}
	if m.Paused && m.Reopening != nil {
		says = append(says, "it returns by itself unless it makes no progress for cluster.out_after")
	} else if m.Paused {
		says = append(says, "it returns by itself if it responds within cluster.out_after, and is rebuilt otherwise")
	}
	if m.Slow {
		says = append(says, "it is slow, so reads use other copies; check the disk, and replace it if this lasts")
	}
	if m.Full && m.Pool == api.PoolCapacity {
		says = append(says, "it is full, so new objects may stay replicated in the main pool")
	} else if m.Full {
		says = append(says, "it is full, and writes are refused for lack of space")
	}
	if m.Shortage != "" {
		says = append(says, "waiting for space: "+m.Shortage)
	}
	if m.Missed > 0 {
		says = append(says, fmt.Sprintf("%s not yet in sync on another disk of the node", plural.Of(int(m.Missed), "slot")))
	}
	if m.Doubted > 0 {
		says = append(says, fmt.Sprintf("damage may have hidden keys in %s; if no other replica has them, accept the loss with 'ais storage mountpath accept-loss %s %s'",
			plural.Of(int(m.Doubted), "slot"), node, m.Path))
	}
	if m.Lacks != "" {
		says = append(says, fmt.Sprintf("it was restored from a copy that lacks %s, so objects may be lost, outdated or back after a delete; "+
			"restore a complete copy, or accept that with 'ais storage mountpath accept-loss %s %s'", m.Lacks, node, m.Path))
	}
	if m.Leaving > 0 && m.State != api.StateEnabled {
		says = append(says, plural.Of(int(m.Leaving-m.LeavingShards), "slot")+" and "+plural.Of(int(m.LeavingShards), "shard")+" still to move")
	}
	if m.Waiting > 0 {
		says = append(says, plural.Of(int(m.Waiting), "slot")+" waiting for a backfill from other nodes")
	}
	if m.Failed > 0 {
		says = append(says, plural.Of(int(m.Failed), "slot")+" could not be moved and will be retried")
	}
	if i := m.Inspection; i != nil && i.Unrepairable > 0 {
		says = append(says, "no intact copy is left of "+plural.Of(int(i.Unrepairable), "object")+" ('ais show inspect' names them)")
	}
	if i := m.Inspection; i != nil && i.Warning != "" {
		says = append(says, i.Warning)
	}
	return strings.Join(says, "; ")
}
