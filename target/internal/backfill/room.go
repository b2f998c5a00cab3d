package backfill

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/target/internal/claims"
	"github.com/ais/ais/target/internal/neighbor"
)

const (
	// roomEvery is the shortest pause between two rounds of a roomKeeper.
	roomEvery = 2 * time.Second
	// roomRest is how many times as long as a round it pauses otherwise, up to roomRestMax. A round visits all slots.
	roomRest    = 20
	roomRestMax = 30 * time.Second
)

// roomKeeper finds space for a repair on disks that are nearly full. The map settles only after the repair, so it drops
// former replicas before that, slot by slot. While there is room they stay, as one more copy.
type roomKeeper struct{ opt *Options }

func (k roomKeeper) run(ctx context.Context) {
	pause := roomEvery
	for flow.Poll(ctx, pause.Round(roomEvery)) {
		began := time.Now()
		k.round(ctx)
		pause = min(max(roomEvery, roomRest*time.Since(began)), roomRestMax)
	}
}

func (k roomKeeper) round(ctx context.Context) {
	tight := slices.DeleteFunc(slices.Clone(k.opt.Disks.Stores()), func(store *volume.Store) bool { return !store.Space().Tight() })
	m := k.opt.Cluster.Map()
	if len(tight) > 0 && k.mayRelease(m) {
		k.release(ctx, m)
	}
	repairing := func(store *volume.Store) bool { return store.Space().Headroom() > 0 }
	if slices.ContainsFunc(tight, repairing) {
		k.opt.Disks.EstimateRest()
	}
}

func (k roomKeeper) mayRelease(m *cmap.Map) bool {
	return k.opt.Settings().allows(m) && m.Settled() != m.Version() && k.opt.Cluster.Sealed() >= m.Version()
}

// successor is a node that must have replaced this target for one copy count of a slot.
type successor struct {
	node   ais.NodeID
	copies int
	home   bool
}

func (k roomKeeper) release(ctx context.Context, m *cmap.Map) {
	former := k.formerReplicas(m)
	questions := neighbor.Questions{}
	for slot, successors := range former {
		for _, s := range successors {
			questions.Add(s.node, s.copies, slot)
		}
	}
	answers := k.opt.Neighbors.WordsBy(ctx, k.opt.Peers.Replaces, m, questions)

	var replaced []ais.Slot
	for slot, successors := range former {
		behind := func(s successor) bool {
			word, ok := answers.Word(s.node, s.copies, slot)
			takingOver := s.home && !word.Home // an earlier home may still be at work
			return !ok || word.Map != m.Version() || takingOver
		}
		if !slices.ContainsFunc(successors, behind) {
			replaced = append(replaced, slot)
		}
	}
	if len(replaced) == 0 {
		return
	}
	if err := k.opt.Disks.Release(ctx, m, replaced); err != nil {
		k.opt.Logger.Debug("cannot drop former replicas yet", "err", err)
		return
	}
	k.opt.Logger.Info("dropped former replicas to make room", "slots", len(replaced))
}

// formerReplicas returns the slots of which this target has a former replica, with their successors.
func (k roomKeeper) formerReplicas(m *cmap.Map) map[ais.Slot][]successor {
	counts := k.opt.Buckets.Counts()
	inUse := countSet(counts)
	converting := countSet(slices.DeleteFunc(counts, func(copies int) bool { return len(k.opt.Buckets.Mixed(copies)) == 1 }))
	former := map[ais.Slot][]successor{}
	for _, slot := range k.opt.Scope {
		v := k.opt.Disks.Holdings(slot)
		if v.Map != m {
			return nil
		}
		successors := k.successors(m, slot, v.Releasable(inUse, converting))
		if len(successors) > 0 {
			former[slot] = successors
		}
	}
	return former
}

// successors returns none unless every count has enough.
func (k roomKeeper) successors(m *cmap.Map, slot ais.Slot, counts claims.Counts) (all []successor) {
	for copies := 1; copies <= counts.Highest(); copies++ {
		if !counts.Has(copies) {
			continue
		}
		nodes, enough := claims.Successors(k.opt.Cluster.Standing(m, slot, copies))
		if !enough {
			return nil
		}
		for place, node := range nodes {
			all = append(all, successor{node: node, copies: copies, home: place == 0})
		}
	}
	return all
}
