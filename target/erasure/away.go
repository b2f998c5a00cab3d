package erasure

import (
	"context"
	"math/bits"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk/disktime"
)

// awayMayNeed reports whether one of the targets that cannot be asked may have entries that point into a set.
func (s *Sets) awayMayNeed(ctx context.Context, m *cmap.Map, away []ais.NodeID, set ais.SetID) bool {
	if len(away) == 0 {
		return false
	}
	_, parity, _ := set.Shape()
	size, err := s.sizeOf(disktime.Upkeep, set)
	if s.opt.MayRefer == nil || err != nil || len(away) > parity {
		return true
	}
	if may, err := s.opt.MayRefer(ctx, m, away, set, size); err == nil {
		return may
	}
	return !s.provedUnneeded(ctx, m, away, set) // it cannot be read
}

// OutMayNeed reports whether a set would stay for a target that is out, even if no other referred to it.
func (s *Sets) OutMayNeed(ctx context.Context, set ais.SetID) bool {
	m := s.opt.Map()
	return s.awayMayNeed(ctx, m, m.OutUnsettled(), set)
}

// Short reports whether the targets that are not out have too few shards to read a set. All of them must answer, because
// any may have a shard that was to move.
func (s *Sets) Short(ctx context.Context, set ais.SetID) bool {
	answers := s.survey(ctx, s.opt.Map(), []ais.SetID{set})
	if len(answers.missing) > 0 {
		return false
	}
	var present uint32
	for _, had := range answers.had {
		present |= had[0].whole | had[0].damaged
	}
	data, _, _ := set.Shape()
	return bits.OnesCount32(present) < data
}

// HoldersAnswer reports whether every target that is not out says which shards it has.
func (s *Sets) HoldersAnswer(ctx context.Context) bool {
	return len(s.survey(ctx, s.opt.Map(), nil).missing) == 0
}

// Intact lists the undamaged shards on each filesystem in service.
func (s *Sets) Intact() (byDisk [][]ais.VolumeID) {
	positions := map[string]int{}
	for _, shelf := range *s.shelves.Load() {
		intact := slices.DeleteFunc(slices.Clone(shelf.Folder.List()), shelf.Folder.Damaged)
		if i, shared := positions[shelf.Filesystem]; shared && shelf.Filesystem != "" {
			byDisk[i] = append(byDisk[i], intact...)
		} else {
			positions[shelf.Filesystem], byDisk = len(byDisk), append(byDisk, intact)
		}
	}
	return byDisk
}
