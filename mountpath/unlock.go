package mountpath

import (
	"context"
	"io"
	"time"
)

// unlockPatience is short, because clients' writes wait for the record of a loss.
const unlockPatience = 500 * time.Millisecond

// unlockUnused gives back the locks of directories that are not in use. That can hang with the disk: XFS and ext4 write a
// truncated file out when it is closed. Such a lock is freed when the disk responds.
func unlockUnused(ctx context.Context, locks map[string]io.Closer) {
	_, _ = within(context.WithoutCancel(ctx), unlockPatience, nil, func() error { return letGoAll(locks) }) // they guard nothing
}
