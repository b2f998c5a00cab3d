//go:build linux

package minioserver

import (
	"cmp"
	"context"
	"path/filepath"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/provision"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/userinput"
)

// readDrives decides where the node's directory is, and which mountpaths the node opens.
//
// An empty directory may be a blank disk or the mount point of an absent one, and nothing may be written to the latter. So only a
// first start makes mountpaths of empty directories, and it needs all of them. A later start opens those that exist. It leaves
// the other drives to the running node, which knows the places of its missing disks.
//
// Say /a has the store, and the line grows to /a /b /c while /c is not mounted. The node opens /a, attaches /b, and attaches /c
// once that is mounted. If /a is the one that is not mounted, no drive shows a store. That is a first start, which fails at /a.
func (s *Server) readDrives(ctx context.Context, root string) error {
	paths := s.line.paths(func(e endpoint) bool { return e == s.self })
	localPaths := s.line.paths(func(e endpoint) bool { return e == s.self || slices.Contains(s.local, e) })
	if err := checkApart(localPaths); err != nil {
		return err
	}
	shared, err := s.env.onOff(sharedVariable, false)
	if err != nil {
		return err
	}
	drives := lookAtAll(ctx, paths)
	chosen := workingHome(ctx, drives, failsWrites)
	s.Dir = chosen.path
	s.Drives = paths
	s.Node["dir"] = filepath.Join(s.Dir, StateFolder)
	several := len(s.line.entries) > 1
	if err := checkDrives(drives, chosen, several); err != nil {
		return err
	}
	if ais.IsKind(chosen.err, ais.Unavailable) { // it hangs
		return chosen.err
	}
	if err := refuseMounts(s.Dir); err != nil {
		return err
	}
	if userinput.Variable(s.Getenv("AIS_MOUNTPATH")) != "" {
		if several {
			return ais.Errorf(ais.Invalid, "AIS_MOUNTPATH is set beside a line of several drives: add its directories to the line, and remove the variable")
		}
		return nil
	}
	if !chosen.hasRecord {
		if err := refuseOmittedHome(ctx, drives); err != nil {
			return err
		}
	}
	rules := blankRules{root: cmp.Or(root, "/"), shared: shared}
	s.listDrives(drives, rules)
	if !several {
		return nil
	}
	if slices.ContainsFunc(drives, func(d drive) bool { return d.holdsStore() }) {
		s.empty = emptyAmong(drives)
		return nil
	}
	s.Mountpaths = slices.Clone(paths)
	s.Mountpaths[slices.Index(paths, s.Dir)] = places(s.Dir)[0]
	return rules.checkFirstStart(drives, localPaths)
}

// listDrives names the mountpaths that exist, and puts all drives into the plan.
func (s *Server) listDrives(drives []drive, rules blankRules) {
	for _, d := range drives {
		for _, m := range d.mountpaths {
			s.Mountpaths = append(s.Mountpaths, m.Dir)
		}
		listed := provision.Drive{Path: d.path, Places: places(d.path)}
		if d.path != s.Dir { // that one has to be on the line, also if its mountpath was detached
			listed.CheckBlank = func() error { return rules.check(d.path) }
		}
		s.Plan.Drives = append(s.Plan.Drives, listed)
	}
}

// checkApart refuses a drive that is listed twice, or inside another.
func checkApart(paths []string) error {
	listed := map[string]bool{}
	for _, path := range paths {
		if listed[path] {
			return ais.Errorf(ais.Invalid, "the drive %s is listed twice for this machine: name each drive once", path)
		}
		listed[path] = true
	}
	for _, path := range paths {
		for inner := path; inner != filepath.Dir(inner); inner = filepath.Dir(inner) {
			if listed[filepath.Dir(inner)] {
				return ais.Errorf(ais.Invalid, "the drive %s is inside the drive %s: mount it beside that", path, filepath.Dir(inner))
			}
		}
	}
	return nil
}

// checkDrives refuses drives with data that the node would not serve.
func checkDrives(drives []drive, chosen *drive, several bool) error {
	for _, d := range drives {
		if d.misuse != nil {
			return d.misuse
		}
		if several && d.ofMinIO && !d.holdsStore() {
			return refuseMinIO(d.path)
		}
	}
	return checkOneOwner(slices.Concat([]drive{*chosen}, drives))
}

func refuseMinIO(path string) error {
	single, err := miniodrive.Open(path)
	if err != nil {
		return err // it says how to import the data
	}
	_ = single.Close() // it was only read
	return ais.Errorf(ais.Precondition, "%s holds the data of a single-drive MinIO. To take it over, run 'ais server %[1]s' once, and then add the other drives. "+
		"To copy it into an existing store, leave it off the line, and run 'ais import --drive %[1]s'", path)
}

// checkOneOwner fails unless all drives that have an owner have that of the first.
func checkOneOwner(drives []drive) error {
	drives = slices.DeleteFunc(drives, func(d drive) bool { return len(d.owners()) == 0 })
	for _, d := range drives {
		first := drives[0].owners()[0]
		for _, owner := range d.owners() {
			switch {
			case owner.Cluster != first.Cluster:
				return ais.Errorf(ais.Precondition, "%s belongs to cluster %s, but %s to cluster %s, and two stores cannot be merged. Take one of them off the line. "+
					"To copy its objects, run it as a server of its own and use 'ais import REMOTE'; to reuse its disk, erase it", d.path, owner.Cluster, drives[0].path, first.Cluster)
			case owner.Target != first.Target:
				return ais.Errorf(ais.Precondition, "%s belongs to node %s, but %s to node %s: give each node its own drives again, or erase the disk to reuse it",
					d.path, owner.Target, drives[0].path, first.Target)
			}
		}
	}
	return nil
}

// refuseOmittedHome fails if the node's directory is on a drive that is mounted, but not on the line.
func refuseOmittedHome(ctx context.Context, drives []drive) error {
	for _, d := range drives {
		for _, m := range d.mountpaths {
			var others []string
			for _, member := range m.Listed {
				path := strings.TrimSuffix(member.Dir, places("/")[0])
				if !slices.ContainsFunc(drives, func(listed drive) bool { return listed.path == path }) {
					others = append(others, path)
				}
			}
			for _, other := range lookAtAll(ctx, others) {
				if other.hasRecord && other.record.Node.Target() == m.Target {
					return ais.Errorf(ais.Precondition, "%s belongs to a server that keeps its users and settings in %s: add %s to the line",
						d.path, filepath.Join(other.path, StateFolder), other.path)
				}
			}
		}
	}
	return nil
}

// importAdvice follows a suggested `ais node`, if the server's directory holds MinIO's data.
func importAdvice(dir string) string {
	if !miniodrive.Holds(dir) {
		return ""
	}
	return "\n\nThat node would start empty: " + dir + " holds MinIO's data, which 'ais node' does not read. " +
		"To move the data, run the node on other directories and ports beside MinIO, and use 'ais import REMOTE'"
}
