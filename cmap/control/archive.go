package control

import (
	"slices"
	"strings"

	"github.com/ais/ais"
)

// abandonedMax bounds Remote.Abandoned. It is part of apply.
const abandonedMax = 1000

// abandonArchive notes for the cleanup an archive that its bucket no longer uses. If the bucket has lost data, the copies stay.
func (v *View) abandonArchive(b *ais.Bucket, at ais.ControlIndex) {
	name, _, _ := strings.Cut(b.Archive(), "/")
	old, ok := find(v.remotes, name, remoteName)
	if !ok || len(old.Abandoned) >= abandonedMax || !b.ArchiveIntact(v.Map().Generation()) {
		return
	}
	r := *old
	r.Abandoned, r.Revision = append(slices.Clone(old.Abandoned), b.Archive()), at
	v.remotes = placed(v.remotes, &r, remoteName)
}
