package volume

import (
	"context"
	"errors"
	"sync"

	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/mountpath/volume/format"
)

// A store needs no free block to open and to take deletes: its records go into space.Spares, and its index into
// IndexDevice.Refuge.

// continueInSpare gives the small lane a volume with room for a group that the filesystem has refused. It reports
// whether it could.
func (s *Store) continueInSpare(group []*op) bool {
	need := int64(format.HeaderSize)
	priority := space.Client
	for _, o := range group {
		need += o.chainSize()
		priority = max(priority, o.sparePriority())
	}
	f, err := s.createFileWith(format.ClassSmall, false, func(name string) (disk.File, error) {
		return s.space.Spares().Take(priority, name, need)
	})
	if err != nil {
		return false
	}
	f.data.KeepSpace(s.space.Spares().SizeBytes())
	if s.small.current != nil {
		s.retireFile(s.small.current)
	}
	s.small.current = f
	return true
}

// sparePriority ranks deletes below system records, without which the disk could not give up its slots.
func (o *op) sparePriority() space.Priority {
	switch {
	case o.rec.Type == format.TypeSystem:
		return space.System
	case o.adds:
		return space.Client
	}
	return space.Reclaim
}

// writeFile durably replaces a small file. On a full disk it takes a spare.
func (s *Store) writeFile(name string, data []byte) error {
	err := s.opt.FS.WriteFileSync(name, data)
	if disk.IsFull(err) {
		return s.space.Spares().WriteFileSync(name, data)
	}
	return err
}

// writeLink replaces the link to a separate index. On a full disk it overwrites the old one, because a torn link costs
// only a rebuild.
func (s *Store) writeLink(name string, link []byte) error {
	err := s.opt.FS.WriteFileSync(name, link)
	if !disk.IsFull(err) {
		return err
	}
	if size, err := s.opt.FS.Stat(name); err != nil || size != int64(len(link)) {
		return s.space.Spares().WriteFileSync(name, link)
	}
	f, err := s.opt.FS.OpenFile(name, disk.ReadWrite)
	if err != nil {
		return err
	}
	_, err = f.WriteAt(link, 0)
	return errors.Join(err, f.Sync(), f.Close())
}

// recoverUnlessDrained is recover, but fails for lack of space instead of waiting if the next Open would move the index.
func (s *Store) recoverUnlessDrained(ctx context.Context) error {
	var watcher sync.WaitGroup
	defer watcher.Wait()
	recovering, done := context.WithCancel(ctx)
	defer done()
	opt := s.opt
	watcher.Go(func() {
		for flow.Sleep(recovering, keeperTick) == nil {
			if s.space.Total() > 0 && s.space.Drained() && opt.needsRefuge() {
				s.beginStopping()
			}
		}
	})
	return s.recover(ctx)
}
