package powercut

import (
	"errors"
	"fmt"
	"io/fs"
	"math"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/test/hdd"
	"github.com/ais/ais/test/testsize"
)

// moveFlushes is about how many flushes a start takes to copy the buckets, or to finish the move.
const moveFlushes = 500

// TestPowerCutsDuringAMove moves a drive of MinIO. It cuts the power at seeded flushes before the first deletion, then after
// each file and folder that the move deletes, and then at seeded flushes again.
func TestPowerCutsDuringAMove(t *testing.T) {
	t.Parallel()
	s := newServer(t, hdd.Ext4, 1)
	m := &mover{server: s, buckets: []string{"plain", "versioned"}}
	want := m.fillDrive()
	s.env = append(s.env, "AIS_TAKEOVER=move")

	seeded := testsize.Pick(2, 20)
	for range seeded {
		m.cutStart("during the copy", 1+s.random.IntN(moveFlushes))
	}
	for left := m.entries(); len(left) > 0; {
		m.cutStart("after a deletion", math.MaxInt)
		before := len(left)
		left = m.entries()
		if len(left) == before {
			t.Fatalf("the move has left %q", left)
		}
	}
	for range seeded {
		m.cutStart("after the last deletion", 1+s.random.IntN(moveFlushes))
	}
	s.start()
	s.wantHistory(want, m.buckets...)
	if strings.Contains(s.log(), "WITHOUT SOME OBJECTS") {
		t.Error("the server says that objects are missing")
	}
	s.inspect()
}

// mover is a server on a drive of MinIO.
type mover struct {
	*server
	buckets []string
}

// fillDrive gives the disk a drive that MinIO has written, and returns the history that MinIO served.
func (m *mover) fillDrive() []string {
	source := startSource(m.server)
	source.Bucket("plain", false)
	source.Bucket("versioned", true)
	for i := range testsize.Pick(1, 4) {
		source.put("plain", fmt.Sprint("inline-", i), inline)
		source.put("plain", fmt.Sprint("parts-", i), twoParts)
		key := fmt.Sprint("key-", i)
		source.put("versioned", key, oneFile)
		source.delete("versioned", key, "")
		source.put("versioned", key, inline)
	}
	want := history(m.t, source.Client, m.buckets...)
	source.Kill()
	must(m.t, os.CopyFS(driveOn(m.disks[0]), os.DirFS(source.Drive())))
	for _, folder := range m.folders() {
		must(m.t, syncChanges(folder))
	}
	m.disks[0].Sync(m.t)
	return want
}

// syncChanges makes each deletion in a folder durable at once, as 'chattr +D' does. That is the earliest that a filesystem
// may choose, and it puts a flush between any two deletions.
func syncChanges(folder string) error {
	const dirSync = 0x10000 // FS_DIRSYNC_FL
	f, err := os.Open(folder)
	if err != nil {
		return err
	}
	flags, err := unix.IoctlGetUint32(int(f.Fd()), unix.FS_IOC_GETFLAGS)
	if err == nil {
		err = unix.IoctlSetPointerInt(int(f.Fd()), unix.FS_IOC_SETFLAGS, int(flags|dirSync))
	}
	return errors.Join(err, f.Close())
}

// walk visits the folders of MinIO's buckets and all below them.
func (m *mover) walk(visit func(path string, isBucket bool, e fs.DirEntry)) {
	for _, bucket := range m.buckets {
		root := filepath.Join(driveOn(m.disks[0]), bucket)
		must(m.t, filepath.WalkDir(root, func(path string, e fs.DirEntry, err error) error {
			if err == nil {
				visit(path, path == root, e)
			}
			return err
		}))
	}
}

func (m *mover) folders() (paths []string) {
	m.walk(func(path string, _ bool, e fs.DirEntry) {
		if e.IsDir() {
			paths = append(paths, path)
		}
	})
	return paths
}

// entries returns the files and folders that the move has yet to delete.
func (m *mover) entries() (paths []string) {
	m.walk(func(path string, isBucket bool, _ fs.DirEntry) {
		if !isBucket {
			paths = append(paths, path)
		}
	})
	return paths
}

// cutStart starts the server, and cuts the power at a flush. It cuts earlier if the move deletes something, or ends.
func (m *mover) cutStart(during string, at int) {
	m.t.Helper()
	events, err := unix.InotifyInit1(unix.IN_CLOEXEC | unix.IN_NONBLOCK)
	must(m.t, err)
	defer func() { must(m.t, unix.Close(events)) }()
	for _, folder := range m.folders() {
		_, err := unix.InotifyAddWatch(events, folder, unix.IN_DELETE)
		must(m.t, err)
	}
	deleted := func() bool {
		bytes, err := unix.IoctlGetInt(events, unix.TIOCINQ) // FIONREAD
		must(m.t, err)
		return bytes > 0
	}
	m.launch()
	m.cut(during, func(flushes int) bool { return flushes >= at || deleted() || m.ready() })
}
