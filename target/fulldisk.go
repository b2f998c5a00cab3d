package target

import (
	"context"
	"errors"
	"slices"
	"syscall"
	"time"
)

// A store keeps space in reserve, but another program can still fill its filesystem. If the index cannot be written
// then, the mountpath is lost. Its data is intact, so it is enabled again as soon as there is space.
const (
	fullDiskCheck   = 5 * time.Second
	fullDiskBackOff = 10 * time.Minute // the longest wait between attempts; each failed one changes the cluster map
	fullDiskRoom    = 64 << 20         // free bytes below which no attempt is made
)

func (t *Target) runFullDisks(ctx context.Context) {
	for wait := fullDiskCheck; ctx.Err() == nil; {
		t.pause(ctx, wait)
		t.arranging.Lock()
		due := slices.DeleteFunc(t.away(), func(m *mount) bool { return !m.hasRoomAgain() })
		t.takeBack(ctx, due)
		t.arranging.Unlock()
		if wait = min(2*wait, fullDiskBackOff); len(due) == 0 {
			wait = fullDiskCheck
		}
	}
}

// hasRoomAgain reports whether a mountpath was lost for lack of space, and has some now.
func (m *mount) hasRoomAgain() bool {
	if err := m.path.Err(); !errors.Is(err, syscall.ENOSPC) && !errors.Is(err, syscall.EDQUOT) {
		return false
	}
	usage, err := m.path.FS.Usage(m.path.Dir)
	return err == nil && usage.Free >= fullDiskRoom
}
