package nodedir

import (
	"errors"
	"io/fs"
	"os"
	"os/user"
	"path/filepath"
	"strconv"
	"syscall"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// BecomeOwner makes a process of root go on as the user who runs the node, so that the node can open the files that an
// offline command writes. It cannot be undone. If the directory was lost from a place of another user, it creates it.
func BecomeOwner(dir string, mountpaths []string) error {
	uid, gid := ownerOf(dir, mountpaths)
	if os.Geteuid() != 0 || uid == 0 {
		return nil
	}
	placeOwner, _ := nearestOwner(dir)
	if entries, _ := os.ReadDir(dir); len(entries) == 0 && placeOwner != uid {
		if err := errors.Join(os.MkdirAll(filepath.Dir(dir), 0o755), os.MkdirAll(dir, 0o700), os.Lchown(dir, uid, gid)); err != nil {
			return ais.Errorf(ais.Unavailable, "dir: %w", err)
		}
	}
	if err := errors.Join(syscall.Setgroups(groupsOf(uid)), syscall.Setgid(gid), syscall.Setuid(uid)); err != nil {
		return ais.Errorf(ais.Denied, "the node's files belong to the user %s; run the command as that user: %w", userName(uid), err)
	}
	return nil
}

// ownerOf prefers what the node has written to the directories that an operator has made for it.
func ownerOf(dir string, mountpaths []string) (uid, gid int) {
	names := []string{filepath.Join(dir, recordBase)}
	for _, m := range mountpaths {
		names = append(names, filepath.Join(m, ".ais"))
	}
	for _, name := range names {
		if uid, gid, ok := fileOwner(name); ok {
			return uid, gid
		}
	}
	return nearestOwner(dir)
}

// nearestOwner returns the owner of dir, or else of the nearest directory above it that exists.
func nearestOwner(dir string) (uid, gid int) {
	uid, gid, exists := fileOwner(dir)
	if parent := filepath.Dir(dir); !exists && parent != dir {
		return nearestOwner(parent)
	}
	return uid, gid
}

func fileOwner(name string) (uid, gid int, ok bool) {
	var st syscall.Stat_t
	err := syscall.Stat(name, &st)
	return int(st.Uid), int(st.Gid), err == nil
}

// groupsOf returns no groups for a user that the system's files do not list.
func groupsOf(uid int) (groups []int) {
	u, err := user.LookupId(strconv.Itoa(uid))
	if err != nil {
		return nil
	}
	ids, _ := u.GroupIds()
	for _, id := range ids {
		if gid, err := strconv.Atoi(id); err == nil {
			groups = append(groups, gid)
		}
	}
	return groups
}

func userName(uid int) string {
	if u, err := user.LookupId(strconv.Itoa(uid)); err == nil {
		return u.Username
	}
	return strconv.Itoa(uid)
}

// createError explains why a node's directory could not be made.
func createError(dir string, err error) error {
	if !errors.Is(err, fs.ErrPermission) {
		return ais.Errorf(ais.Unavailable, "dir: %w", err)
	}
	return ais.Errorf(ais.Denied, "the user %s cannot create %s: run 'install -d -m 700 -o %d -g %d %s' as root%s",
		userName(os.Geteuid()), dir, os.Geteuid(), os.Getegid(), dir, containerAdvice)
}

// containerAdvice follows a command that changes a directory's owner. Docker creates a missing host folder as root.
const containerAdvice = "; in a container, do that to the host's folder, or name its owner with 'docker run --user'"

// lockError explains why the lock file of a directory could not be taken.
func lockError(dir, lock string, err error) error {
	if disk.FaultOf(err) == disk.MajorFault {
		return err
	}
	if !errors.Is(err, fs.ErrPermission) {
		return ais.Errorf(ais.KindOf(err), "another node is running on %s: %w", dir, err)
	}
	for _, name := range []string{lock, dir} {
		if uid, _, ok := fileOwner(name); ok && uid != os.Geteuid() {
			return ais.Errorf(ais.Denied, "%s belongs to %s: run ais as that user, or run 'chown -R %s %s'%s",
				name, userName(uid), ownerArgument(), dir, containerAdvice)
		}
	}
	return ais.Errorf(ais.Denied, "the user %s cannot write to %s: %w", userName(os.Geteuid()), dir, err)
}

// ownerArgument names this process's user and group for chown, which takes "USER:" only for a user with a name.
func ownerArgument() string {
	uid := strconv.Itoa(os.Geteuid())
	if name := userName(os.Geteuid()); name != uid {
		return name + ":"
	}
	return uid + ":" + strconv.Itoa(os.Getegid())
}
