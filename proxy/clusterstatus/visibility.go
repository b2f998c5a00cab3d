package clusterstatus

import (
	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/xact/bulk"
	"github.com/ais/ais/xact/copyobjects"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/removebucket"
	"github.com/ais/ais/xact/rollback"

	api "github.com/ais/ais/api/client"
)

// mayList reports whether a caller may learn of a bucket from the cluster's status.
func (cs *Service) mayList(c *gate.Caller, bucket string) bool {
	if bucket == "" || c.May(gate.ViewCluster) == nil {
		return true
	}
	b, err := cs.config.Buckets.Bucket(bucket)
	return err == nil && c.Allow(gate.ListBucket, gate.Resource{Bucket: b}) == nil
}

// showDisksTo returns a copy of disks. Paths, the texts that may quote them, and the keys of damaged objects need ViewCluster.
func showDisksTo(c *gate.Caller, disks []api.Mountpath) []api.Mountpath {
	shown := append([]api.Mountpath{}, disks...)
	if c.May(gate.ViewCluster) == nil {
		return shown
	}
	for i := range shown {
		p := &shown[i]
		p.Mount = nil
		p.Filesystem = ""
		if p.Reopening != nil {
			p.Reopening = &api.Reopening{Phase: p.Reopening.Phase, Percent: p.Reopening.Percent}
		}
		if p.Path, p.Error, p.Shortage = "", "", ""; p.Inspection != nil {
			p.Inspection = new(*p.Inspection)
			p.Inspection.Objects, p.Inspection.Warning = nil, ""
		}
	}
	return shown
}

// showJobTo reports whether a caller may see a job, and removes what may name keys or other buckets.
func (cs *Service) showJobTo(c *gate.Caller, x *api.Xaction) bool {
	if c.May(gate.ViewCluster) == nil || hasStarted(c, x.Kind, x.Parameters) {
		return true
	}
	if x.Bucket == "" || cs.ofRemovedBucket(x) || !cs.mayList(c, x.Bucket) && !cs.followsRollback(c, x) {
		return false
	}
	const withheld = "the reason is shown to administrators only"
	withhold := func(text *string) {
		if *text != "" {
			*text = withheld
		}
	}
	x.Parameters = nil
	withhold(&x.Why)
	withhold(&x.Error)
	for i := range x.Parts {
		withhold(&x.Parts[i].Error)
	}
	return true
}

// hasStarted reports whether a job is of a kind that ordinary users start, and the caller has started it.
func hasStarted(c *gate.Caller, kind string, parameters map[string]string) bool {
	return kind == bulk.Name && c.HasStarted(parameters) || kind == copyobjects.Name && c.IsStarter(parameters)
}

// followsRollback reports whether a job is a rollback that the caller may see without the right to list the whole bucket.
func (cs *Service) followsRollback(c *gate.Caller, x *api.Xaction) bool {
	b, err := cs.config.Buckets.Bucket(x.Bucket)
	return err == nil && x.Kind == rollback.Name && c.FollowsRollback(b, x.Parameters[job.ParameterPrefix])
}

// ofRemovedBucket reports whether a job shows the name of a bucket that is gone, which another bucket may have by now.
func (cs *Service) ofRemovedBucket(shown *api.Xaction) bool {
	if shown.Kind != removebucket.Name {
		return false
	}
	view := cs.config.State.View()
	x, ok := view.Xaction(shown.ID)
	if ok {
		_, ok = view.BucketByID(x.Scope.Bucket)
	}
	return !ok
}

// mayMeasure reports whether a caller may see the usage of a bucket, which may be removed or belong to a device.
func mayMeasure(c *gate.Caller, view *control.View, b *ais.Bucket) bool {
	if control.IsRemoved(b) {
		return c.KnowsRemoved(b, control.FormerName(b))
	}
	if _, err := view.DeviceByID(b.ID); err == nil {
		return c.May(gate.ViewCluster) == nil
	}
	return c.AllowDescribe(b) == nil
}
