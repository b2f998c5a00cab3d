package node

import (
	"time"

	"github.com/ais/ais/api"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/jobs/adapter"
	"github.com/ais/ais/target"
	"github.com/ais/ais/xact/inspect"
)

// reportInspections puts into mountpaths how their inspection stands.
func (n *node) reportInspections(t *target.Target, all []api.Mountpath) {
	for _, s := range t.Inspections(time.Now().Add(-n.configured().Get(control.InspectPeriod).Duration()).UnixMilli()) {
		out := &api.Inspection{Volumes: int64(s.Volumes), Checked: int64(s.Fresh), Bytes: s.Bytes, Found: s.Found, Repaired: s.Repaired,
			Unrepairable: int64(len(s.Lost)) + s.LostMore, Warning: inspect.Warning(adapter.InspectionOf(&s, n.coded), n.configured(), time.Now())}
		if s.Oldest > 0 {
			out.Oldest = time.UnixMilli(s.Oldest).UTC()
		}
		for _, x := range s.Lost {
			o := api.LostObject{Bucket: n.bucketName(x.Bucket), Name: x.Name}
			if !x.Version.IsNull() {
				o.Version = x.Version.String()
			}
			out.Objects = append(out.Objects, o)
		}
		for i := range all {
			if all[i].ID == s.Mountpath.String() {
				all[i].Inspection = out
			}
		}
	}
}
