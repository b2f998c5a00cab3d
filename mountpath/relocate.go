package mountpath

import (
	"context"
	"path"
	"strings"
)

// ownPlace returns where to look for a member that was not named. Identities have absolute paths, so those in a copy of a
// node's directory lead into the original. A member that was inside that directory belongs at the same place in this one:
// for the copy /monday of /data, the member /data/disk1 is at /monday/disk1, or else is missing.
//
// No file has the name of the original. It is the directory above the member that has a target's record. If the original
// is gone, the member's identity shows its place.
func (op *opening) ownPlace(ctx context.Context, m memberRecord) string {
	home := path.Dir(op.Record)
	exists := func(name string) bool {
		_, err := op.FS.Stat(name)
		return err == nil
	}
	place, err := within(ctx, op.Patience, nil, func() string {
		for above := m.Path; above != home && above != path.Dir(above); above = path.Dir(above) {
			inside := path.Join(home, strings.TrimPrefix(m.Path, above))
			if exists(path.Join(above, path.Base(op.Record))) {
				return inside
			}
			if exists(identityName(inside)) && !exists(dataDir(m.Path)) && findingOf([]*finding{op.examine(inside)}, m.ID) != nil {
				return inside
			}
		}
		return m.Path
	})
	if err != nil {
		return m.Path // a disk hangs, which the look at it reports
	}
	return place
}
