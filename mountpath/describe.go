package mountpath

import (
	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// Description is what a mountpath says about itself, for readers that do not open its set.
type Description struct {
	Owner
	ID       ais.MountpathID
	Dir      string
	Identity string // the name of its identity file; "" if that is lost
	Listed   []Listed
}

// Listed is a member of a set, as an identity file or target.json has it.
type Listed struct {
	ID    ais.MountpathID
	Dir   string // where it was last seen
	State State
}

// Data is the directory that has the mountpath's files.
func (d *Description) Data() string { return dataDir(d.Dir) }

// Is reports whether a directory has the data directory of a mountpath.
func Is(fsys disk.FS, dir string) bool {
	is, _ := disk.IsDir(fsys, dataDir(dir))
	return is
}

// Describe reads the identity of the mountpath at dir, or else the header of its newest volume. It changes nothing.
func Describe(fsys disk.FS, dir string) (Description, error) {
	d, err := DescribeRecord(fsys, identityName(dir))
	if err != nil && !ais.IsKind(err, ais.Invalid) {
		if h := newestHeader(fsys, dir); h != nil {
			return Description{Owner: Owner{h.Cluster, h.Target, h.Epoch}, ID: h.Mountpath, Dir: dir}, nil
		}
	}
	d.Dir = dir
	return d, err
}

// DescribeRecord reads a file such as target.json, which has no ID and no Dir.
func DescribeRecord(fsys disk.FS, name string) (Description, error) {
	b, err := fsys.ReadFile(name)
	if err != nil {
		return Description{}, err
	}
	id, err := decodeIdentity(b)
	if err != nil {
		return Description{}, err
	}
	d := Description{Owner: Owner{id.Cluster, id.Target, id.Epoch}, ID: id.Mountpath, Identity: name}
	for _, m := range id.Mountpaths {
		d.Listed = append(d.Listed, Listed{m.ID, m.Path, m.State})
	}
	return d, nil
}
