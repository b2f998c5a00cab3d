package target

import (
	"context"
	"fmt"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/audit"
)

// Audit says how each mountpath stands. With deep every record of every store is read and verified, one
// mountpath after the other, while the target serves.
func (t *Target) Audit(ctx context.Context, deep bool) ([]audit.Store, error) {
	mounts, missed := t.disks.Disks(), t.disks.Arrangement().Missed
	all := make([]audit.Store, 0, len(mounts))
	for _, m := range mounts {
		if m.Path.State() == mountpath.Disabled && !slices.ContainsFunc(missed, func(x mountpath.Missed) bool { return x.Mountpath == m.Path.ID }) {
			continue // an operator has taken it out, and nothing is missed
		}
		s := audit.Store{Mountpath: m.Path.ID, Dir: m.Path.Dir}
		st, err := m.Serving()
		var claims int64
		if err == nil {
			claims, err = st.ClaimBytes()
		}
		if err != nil {
			s.Error = err.Error()
			all = append(all, s)
			continue
		}
		x := st.Stats()
		s.Records, s.Live, s.Dropping, s.Quarantined, s.Missing = x.Records, x.Live-claims, st.Dropping(), x.Quarantined, x.Missing
		if deep {
			if s.Check, err = checkStore(ctx, st, func(int64, int64) {}); err != nil {
				return nil, ais.Errorf(ais.KindOf(err), "mountpath %s: check: %w", m.Path.Dir, err)
			}
		}
		all = append(all, s)
	}
	return all, nil
}

// CheckMountpath reads and verifies every record of one mountpath while the target serves. progress gets the amounts
// since its last call.
func (t *Target) CheckMountpath(ctx context.Context, id ais.MountpathID, progress func(records, bytes int64)) (*audit.Check, error) {
	st, err := t.disks.Store(id)
	if err != nil {
		return nil, err
	}
	return checkStore(ctx, st, progress)
}

func checkStore(ctx context.Context, st *volume.Store, progress func(records, bytes int64)) (*audit.Check, error) {
	r, err := st.CheckWithProgress(ctx, progress)
	if err != nil {
		return nil, err
	}
	c := &audit.Check{Volumes: r.Volumes, Records: r.Records, Bytes: r.Bytes}
	for _, f := range r.Findings {
		text := fmt.Sprintf("volume %s, offset %d: %s", f.Volume, f.Offset, f.What)
		if f.Object != "" {
			text = fmt.Sprintf("object %q, %s", f.Object, text)
		}
		c.Findings = append(c.Findings, text)
	}
	return c, nil
}
