package mountpath

import (
	"context"
	"path"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume/format"
)

// isDamage reports whether the error of reading and decoding an identity says that its content is lost.
func isDamage(err error) bool { return ais.IsKind(err, ais.Corrupt) || disk.IsUnreadable(err) }

// inferIdentity replaces a damaged identity by the newest copy of the set, which differs only in the mountpath's id. The
// newest volume has that id. Without a volume, nothing can be lost, and the path decides. The start then writes the file again.
func (op *opening) inferIdentity(ctx context.Context, f *finding, record *identity, found []*finding) {
	set := newest(record, found)
	if set == nil || f.held != nil {
		return
	}
	var member *memberRecord
	if f.volumes {
		h, err := within(ctx, op.Patience, nil, func() *format.VolumeHeader { return newestHeader(op.FS, f.dir) })
		if err != nil || h == nil || h.Cluster != set.Cluster || h.Target != set.Target || h.Epoch > set.Epoch {
			return
		}
		member = set.member(h.Mountpath)
	} else if i := slices.IndexFunc(set.Mountpaths, func(m memberRecord) bool { return m.Path == f.dir }); i >= 0 {
		member = &set.Mountpaths[i]
	}
	if member == nil || findingOf(found, member.ID) != nil {
		return
	}
	op.Logger.Error("the identity of a mountpath is damaged, and is rebuilt", "mountpath", f.dir, "err", f.err)
	inferred := set.clone()
	inferred.Mountpath = member.ID
	f.identity = &inferred
	f.err = nil
}

// newestHeader returns the header of the newest volume that has an intact one, or nil.
func newestHeader(fsys disk.FS, dir string) *format.VolumeHeader {
	volumes := path.Join(dataDir(dir), volumesBase)
	names, err := fsys.List(volumes)
	if err != nil {
		return nil
	}
	slices.Sort(names)
	for _, name := range slices.Backward(names) {
		raw := make([]byte, format.HeaderSize)
		if !strings.HasSuffix(name, ".vol") || readStart(fsys, path.Join(volumes, name), raw) != nil {
			continue
		}
		if h, err := format.DecodeVolumeHeader(raw); err == nil {
			return &h
		}
	}
	return nil
}

func readStart(fsys disk.FS, name string, into []byte) error {
	file, err := fsys.OpenFile(name, disk.ReadOnly)
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // it was only read
	_, err = file.ReadAt(into, 0)
	return err
}
