package node

import (
	"context"
	"fmt"
	"log/slog"
	"path/filepath"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
	"github.com/ais/ais/internal/storage/space"
)

// dirSpace keeps the node's directory writable when its filesystem fills up.
type dirSpace struct {
	accounts space.Accounts // of the directory and of the mountpaths
	account  *space.Account
	guarded  disk.FS
}

// open prepares a directory that this process has locked. Writes wait for space until ctx ends.
func (d *dirSpace) open(ctx context.Context, dir string, log *slog.Logger) error {
	filesystem, err := disk.FilesystemOf(disk.OS(), dir)
	if err != nil {
		return ais.Errorf(ais.Unavailable, "dir: %w", err)
	}
	d.account = d.accounts.Open(disk.OS(), dir, filesystem.ID)
	d.guarded = d.account.Guard(disk.OS(), "the control state", log, ctx.Done())
	if err := d.account.Salvage(ctx, filepath.Join(dir, "control", "db")); err != nil {
		log.Warn("cannot free the preallocated space of the control log", "err", err)
	}
	return nil
}

// files returns the filesystem for what the node must be able to write. Offline commands use it unguarded.
func (d *dirSpace) files() disk.FS {
	if d.guarded == nil {
		return disk.OS()
	}
	return d.guarded
}

// tend maintains the ballast until ctx ends.
func (d *dirSpace) tend(ctx context.Context, log *slog.Logger) error {
	for failed := false; ; {
		err := d.account.Tend(0)
		if err != nil && !failed {
			log.Warn("cannot set space aside in the node's directory", "err", err)
		}
		if failed = err != nil; wait(ctx, time.Second) != nil {
			return nil
		}
	}
}

// waitingForSpace describes the background work that an account has refused lately.
func waitingForSpace(a *space.Account) string {
	var all []string
	for _, s := range a.Shortages() {
		if s.Priority > space.Client && s.Need > a.Room(s.Priority) {
			all = append(all, fmt.Sprintf("%s needs %d bytes and may use %d", s.Who, s.Need, s.Room))
		}
	}
	return strings.Join(all, ", ")
}
