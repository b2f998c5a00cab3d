package coded

import (
	"context"
	"math/bits"
	"sync"
	"time"

	"github.com/ais/ais"
)

// Every shard is read off its disk and verified once in each period: in each of its inspectParts parts those of one part of all ids,
// which are random. So nothing has to be remembered.
const (
	inspectPeriod = 14 * 24 * time.Hour // without Options.InspectPeriod
	inspectParts  = 14 * 24
)

// Inspect reads the shards off a mountpath here, 0: off all, and verifies them, so many bytes a second at most (0: as fast as it goes). Damaged
// ones are noted for Tend; it gives how many there are. progress, if not nil, hears how many bytes were read since it was called last.
func (s *Sets) Inspect(ctx context.Context, at ais.MountpathID, bandwidth func() int64, progress func(bytes int64)) (damaged int, err error) {
	var p pace
	return s.inspect(ctx, at, func(ais.VolumeID) bool { return true }, func(bytes int64) {
		if progress != nil {
			progress(bytes)
		}
		_ = p.wait(ctx, bytes, bandwidth()) // ctx has ended
	})
}

func (s *Sets) inspect(ctx context.Context, at ais.MountpathID, among func(ais.VolumeID) bool, progress func(int64)) (damaged int, err error) {
	for _, shelf := range *s.shelves.Load() {
		for _, v := range shelf.Folder.List() {
			if at != 0 && shelf.Mountpath != at || !among(v) {
				continue
			}
			err := shelf.Folder.Verify(ctx, v, progress)
			if ctx.Err() != nil {
				return damaged, endedBy(ctx)
			}
			if ais.IsKind(err, ais.Corrupt) {
				s.log.Warn("a shard is damaged", "shard", v, "mountpath", shelf.Mountpath, "err", err)
				s.hurtSet(v)
				damaged++
			}
		}
	}
	return damaged, nil
}

// partOf is the part to which a shard belongs.
func partOf(v ais.VolumeID) uint64 {
	part, _ := bits.Mul64(uint64(v)<<1, inspectParts) // without the bit that all have
	return part
}

// keepInspecting verifies part after part until ctx ends, on all disks at once.
func (s *Sets) keepInspecting(ctx context.Context) {
	for {
		every := inspectPeriod / inspectParts
		if s.opt.InspectPeriod != nil {
			every = s.opt.InspectPeriod() / inspectParts
		}
		turn := time.Now().UnixNano() / int64(every)
		among := func(v ais.VolumeID) bool { return partOf(v) == uint64(turn%inspectParts) }
		var disks sync.WaitGroup
		for _, shelf := range *s.shelves.Load() {
			disks.Go(func() {
				var p pace
				rate := int64(float64(bytesAmong(&shelf, among)) / (every.Seconds() * 3 / 4))
				_, _ = s.inspect(ctx, shelf.Mountpath, among, func(bytes int64) { _ = p.wait(ctx, bytes, max(rate, inspectLeast)) }) // ctx has ended
			})
		}
		disks.Wait()
		timer := time.NewTimer(time.Until(time.Unix(0, (turn+1)*int64(every))))
		select {
		case <-timer.C:
		case <-ctx.Done():
			timer.Stop()
			return
		}
	}
}

// inspectLeast is how many bytes a second are read if there is less to do.
const inspectLeast = 4 << 20

// bytesAmong is the size of the bodies of some shards of a shelf.
func bytesAmong(shelf *Shelf, among func(ais.VolumeID) bool) (sum int64) {
	for _, v := range shelf.Folder.List() {
		if among(v) {
			if h, err := shelf.Folder.Header(v); err == nil {
				sum += h.Size
			}
		}
	}
	return sum
}
