package offline

import (
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/minioserver"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath"
)

// NodeDir returns the node's directory inside the one that 'ais server' was given, and any other directory as it is.
func NodeDir(dir string) string {
	if state := filepath.Join(dir, minioserver.StateFolder); exists(state) && !exists(filepath.Join(dir, "node.json")) {
		return state
	}
	return dir
}

func exists(name string) bool {
	_, err := os.Stat(name)
	return err == nil
}

func isNodeDir(dir string) bool {
	return slices.ContainsFunc([]string{"node.json", "target.json", "control/db", "mountpath/.ais"}, func(name string) bool {
		return exists(filepath.Join(dir, name))
	})
}

// find sorts directories into those of nodes and mountpaths. The mountpaths that were named come first, so that a node's
// record leads to none of them a second time.
func (s *Sources) find(dirs []string) error {
	for _, given := range dirs {
		dir, err := filepath.Abs(given)
		if err != nil {
			return err
		}
		if _, err := disk.OS().List(dir); err != nil {
			return err
		}
		s.Dirs = append(s.Dirs, dir)
		dir = NodeDir(dir)
		isDisk, isNode := mountpath.Is(s.fs, dir), isNodeDir(dir)
		if !isDisk && !isNode {
			return ais.Errorf(ais.NotFound, "no node has run on %s: name the directory of 'ais server', the --dir of 'ais node', or a mountpath", given)
		}
		if isDisk {
			s.addDisk(dir, nil)
		}
		if isNode {
			s.nodeDirs = append(s.nodeDirs, dir)
		}
	}
	for _, dir := range s.nodeDirs {
		s.findDisksOf(dir)
	}
	for _, d := range s.Disks {
		if first := s.Disks[0]; d.Cluster != first.Cluster {
			return ais.Errorf(ais.Invalid, "%s and %s belong to different clusters", first.Dir, d.Dir)
		}
	}
	return nil
}

// addDisk adds the mountpath at dir, unless wanted declines it. Without wanted, one that cannot be identified is reported.
func (s *Sources) addDisk(dir string, wanted func(mountpath.Description) bool) {
	d, err := mountpath.Describe(s.fs, dir)
	if err != nil && wanted == nil {
		s.unknown = append(s.unknown, ais.Errorf(ais.Corrupt, "mountpath %s cannot be read: %w", dir, err))
	}
	if err != nil || wanted != nil && !wanted(d) || slices.ContainsFunc(s.Disks, func(had *Disk) bool { return had.Dir == dir }) {
		return
	}
	s.Disks = append(s.Disks, &Disk{Description: d, sources: s})
	s.Dirs = append(s.Dirs, dir)
	s.noteSet(d)
}

// noteSet keeps the newest list of a target's mountpaths.
func (s *Sources) noteSet(d mountpath.Description) {
	if had, ok := s.sets[d.Target]; !ok || had.Listed == nil || d.Listed != nil && d.Epoch > had.Epoch {
		s.sets[d.Target] = d
	}
}

// findDisksOf adds the mountpaths of a node that are in service. It looks inside the directory first, because a copy still
// has the paths of the original: /old/disks/a is looked for at DIR/a, DIR/disks/a, DIR/old/disks/a, and then where it was.
func (s *Sources) findDisksOf(dir string) {
	record, err := mountpath.DescribeRecord(s.fs, filepath.Join(dir, "target.json"))
	if err != nil {
		names, _ := s.fs.List(dir) // find has listed it
		for _, name := range names {
			if child := filepath.Join(dir, name); mountpath.Is(s.fs, child) {
				s.addDisk(child, nil)
			}
		}
		return
	}
	if had, ok := s.sets[record.Target]; !ok || had.Epoch <= record.Epoch {
		s.sets[record.Target] = record
	}
	for _, m := range record.Listed {
		wanted := func(d mountpath.Description) bool { return d.ID == m.ID && m.State.Readable() }
		parts := strings.Split(m.Dir, "/")
		for i := range slices.Backward(parts) {
			s.addDisk(filepath.Join(dir, filepath.Join(parts[i:]...)), wanted)
		}
		if !s.has(m.ID) {
			s.addDisk(m.Dir, wanted)
		}
	}
}

func (s *Sources) has(id ais.MountpathID) bool {
	return slices.ContainsFunc(s.Disks, func(d *Disk) bool { return d.ID == id })
}
