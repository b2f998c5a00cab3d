package mountpath

import (
	"cmp"
	"context"
	"path"

	"github.com/ais/ais/internal/disk"
)

// directBase is the scratch file of tryDirect.
const directBase = "direct"

// tryDirect makes a mountpath use the page cache, unless direct I/O proves to work. Its lock is held, and p.FS is unused.
func (s *Set) tryDirect(ctx context.Context, p *Path) {
	refusal, timeout := within(ctx, s.opt.Patience, nil, func() error {
		return disk.TryDirect(s.opt.FS, path.Join(p.Data(), directBase))
	})
	if err := cmp.Or(refusal, timeout); err != nil {
		s.opt.Logger.Info("direct I/O has failed, so the mountpath uses the page cache", "mountpath", p.Dir, "err", err)
		p.buffered = true
		p.FS = disk.WatchBuffered(p.calls, &p.Traffic)
	}
}

// Buffered reports whether direct I/O failed when the mountpath was opened, so that FS does not use it.
func (p *Path) Buffered() bool { return p.buffered }
