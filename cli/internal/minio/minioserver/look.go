//go:build linux

package minioserver

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/ais/nodedir"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath"
)

// StateFolder is the folder on a drive that holds the node's directory. No bucket name begins with a dot.
const StateFolder = ".ais.sys"

// lookMax is how long a drive may take to answer. A disk that sleeps needs up to 20 s.
const lookMax = 30 * time.Second

// drive is what a directory of the line holds.
type drive struct {
	path       string
	err        error          // it cannot be read, so the other fields may lack something
	misuse     error          // it can be no drive
	hasRecord  bool           // StateFolder has a node's record, perhaps a damaged one
	entered    bool           // see nodedir.HasEntered
	record     nodedir.Record // zero if that is damaged
	mountpaths []mountpath.Description
	ofMinIO    bool
}

// places returns where a drive can have a mountpath. On the drive of a node's first start, it is inside the node's directory.
func places(path string) []string {
	return []string{filepath.Join(path, StateFolder, "mountpath"), path}
}

// holdsStore reports whether a node has completed a start on the drive. A record alone may be of one that waits for its peers.
func (d *drive) holdsStore() bool {
	return len(d.mountpaths) > 0 || d.hasRecord && (d.record.Node == 0 || d.record.Epoch > 0)
}

// owners returns the node that each part of the drive belongs to, as far as that is known.
func (d *drive) owners() (owners []mountpath.Owner) {
	if d.record.Cluster != 0 {
		owners = append(owners, mountpath.Owner{Cluster: d.record.Cluster, Target: d.record.Node.Target()})
	}
	for _, m := range d.mountpaths {
		if m.Cluster != 0 {
			owners = append(owners, mountpath.Owner{Cluster: m.Cluster, Target: m.Target})
		}
	}
	return owners
}

// lookAtAll reads all drives at once. The goroutine of one that hangs stays until the kernel lets go of it.
func lookAtAll(ctx context.Context, paths []string) []drive {
	ctx, cancel := context.WithTimeout(ctx, lookMax)
	defer cancel()
	return flow.Map(len(paths), flow.Unlimited, func(i int) drive {
		answer := make(chan drive, 1)
		go func() { answer <- lookAt(paths[i]) }()
		select {
		case d := <-answer:
			return d
		case <-ctx.Done():
			return drive{path: paths[i], err: ais.Errorf(ais.Unavailable, "%s does not answer", paths[i])}
		}
	})
}

func lookAt(path string) drive {
	d := drive{path: path, misuse: checkDir(path), ofMinIO: miniodrive.Holds(path)}
	if _, err := os.ReadDir(path); err != nil && !errors.Is(err, fs.ErrNotExist) {
		d.err = err
	}
	state := filepath.Join(path, StateFolder)
	switch _, err := os.Stat(filepath.Join(state, "node.json")); {
	case err == nil, d.err == nil && errors.Is(err, fs.ErrPermission):
		d.hasRecord = true
		d.entered = nodedir.HasEntered(disk.OS(), state)
		d.record, _ = nodedir.ReadRecord(disk.OS(), state) // the node deals with damage, and with another owner
	case !errors.Is(err, fs.ErrNotExist):
		d.err = err
	}
	for _, place := range places(path) {
		if !mountpath.Is(disk.OS(), place) {
			continue
		}
		if m, err := mountpath.Describe(disk.OS(), place); !errors.Is(err, fs.ErrNotExist) { // likewise
			d.mountpaths = append(d.mountpaths, m)
		}
	}
	return d
}

// checkDir refuses a directory whose data the server would not show.
func checkDir(dir string) error {
	has := func(name string) bool {
		_, err := os.Lstat(filepath.Join(dir, name))
		return err == nil
	}
	switch {
	case isFile(dir):
		return ais.Errorf(ais.Invalid, "%s is not a directory", dir)
	case has("node.json") && has(".minio.sys"):
		return ais.Errorf(ais.Precondition, "%s holds both a node and MinIO's data: run 'ais node --dir %[1]s', and then 'ais import --drive %[1]s'", dir)
	case has("node.json") && has("control"):
		return ais.Errorf(ais.Precondition, "%s is the directory of a node: run 'ais node --dir %[1]s', or give 'ais server' the directory that holds %s", dir, StateFolder)
	}
	return nil
}

// RefuseHiddenStore fails if a new node with the directory dir would make a mountpath of a drive that holds a server's store.
func RefuseHiddenStore(dir string, mountpaths []string) error {
	if exists(filepath.Join(dir, "node.json")) {
		return nil
	}
	for _, path := range mountpaths {
		if isFile(filepath.Join(path, StateFolder, "node.json")) && !mountpath.Is(disk.OS(), path) {
			return ais.Errorf(ais.Precondition, "the mountpath %s holds the store of an 'ais server', which a new node would hide. "+
				"To add disks to that store, run 'ais server %[1]s DIR...'", path)
		}
	}
	return nil
}

// MountpathsOf corrects the default mountpath of a node whose directory is the StateFolder of a drive. That default is right
// only on the drive of the first start. Any other drive is a mountpath itself.
func MountpathsOf(dir string, mountpaths []string) []string {
	path := filepath.Dir(dir)
	inside := places(path)[0]
	if filepath.Base(dir) == StateFolder && slices.Equal(mountpaths, []string{inside}) && !mountpath.Is(disk.OS(), inside) && mountpath.Is(disk.OS(), path) {
		return []string{path}
	}
	return mountpaths
}
