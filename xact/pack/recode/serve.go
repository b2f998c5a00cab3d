package recode

import (
	"cmp"
	"context"
	"maps"
	"slices"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/target/replica"
)

var (
	changesCall = rpc.Method[position, changes]{Path: "/recode/changes"}
	surveyCall  = rpc.Method[setList, usage]{Path: "/recode/survey"}
	listCall    = rpc.Method[shardRange, recordList]{Path: "/recode/list"}
	repointCall = rpc.Method[references, rpc.None]{Path: "/recode/repoint"}
	leaveCall   = rpc.Method[departure, rpc.None]{Path: "/recode/leave"}
	freeCall    = rpc.Method[setList, setList]{Path: "/recode/free"} // returns the sets that the holder keeps
)

// Routes returns the calls that owners make to a target.
func (r *Recoder) Routes() []rpc.Route {
	return []rpc.Route{route(r, surveyCall, r.serveSurvey), route(r, listCall, serveList), route(r, repointCall, serveRepoint),
		route(r, leaveCall, serveLeave), route(r, freeCall, r.serveFree), route(r, changesCall, r.serveChanges),
		route(r, mayCopyCall, serveCopy((*space.Account).MayCopy)), route(r, beginCopyCall, serveCopy((*space.Account).BeginCopy))}
}

func route[Q, R any](r *Recoder, m rpc.Method[Q, R], serve func(context.Context, Target, Q) (R, error)) rpc.Route {
	return m.Handle(func(ctx context.Context, _ ais.NodeID, q Q) (reply R, err error) {
		t, err := r.c.Target()
		if err != nil {
			return reply, err
		}
		return serve(ctx, t, q)
	})
}

func (r *Recoder) serveChanges(_ context.Context, t Target, since position) (changes, error) {
	return r.journal.read(t.Stores(), since), nil
}

func (r *Recoder) serveSurvey(_ context.Context, t Target, q setList) (usage, error) {
	reply, stores := usage{Unsure: t.Refers([]ais.SetID{0})[0]}, t.Stores() // no set has the id 0
	for _, set := range convertAll[ais.SetID](q.Sets) {
		u := setUsage{Set: uint64(set), Busy: r.c.Plans.Find(set) != nil || t.ReadPlanned(set, 0, nil, shard.HeaderSize) == nil}
		refers := u.Busy || r.c.Pinned != nil && r.c.Pinned(set)
		for _, st := range stores {
			for _, x := range st.ShardUses(set) {
				u.Bucket, u.Live, u.Dead, u.Busy = cmp.Or(u.Bucket, uint64(x.Bucket)), u.Live+x.Live, u.Dead+x.Dead, u.Busy || x.Deferred
				refers = true
			}
		}
		if refers {
			reply.Sets = append(reply.Sets, u)
		}
	}
	return reply, nil
}

func serveList(ctx context.Context, t Target, q shardRange) (recordList, error) {
	live := map[int64]record{}
	for _, st := range t.Stores() {
		all, err := st.LiveIn(ctx, ais.VolumeID(q.Shard), q.From, q.To)
		if err != nil {
			return recordList{}, err
		}
		for _, x := range all {
			live[x.Off] = record{Off: x.Off, Size: x.Size, HeadLen: x.HeadLen, Slot: uint16(x.Slot)}
		}
	}
	return recordList{Records: slices.Collect(maps.Values(live))}, nil
}

func serveRepoint(ctx context.Context, t Target, q references) (rpc.None, error) {
	packed := &replica.Packed{}
	for _, r := range q.Records {
		packed.References = append(packed.References, r)
	}
	_, err := t.Packed(ctx, 0, packed)
	return rpc.None{}, err
}

func serveLeave(ctx context.Context, t Target, q departure) (rpc.None, error) {
	if q.Gains {
		ctx = space.Raise(ctx, space.Reclaim)
	}
	stores := t.Stores()
	return rpc.None{}, each(slices.Collect(maps.Keys(stores)), func(disk ais.MountpathID) error {
		for _, set := range convertAll[ais.SetID](q.Sets) {
			for _, x := range stores[disk].ShardUses(set) {
				if x.Live > 0 && !q.Copy || ctx.Err() != nil {
					continue
				}
				// A shard that is left half released would keep all tombstones of its store.
				if err := t.Vacuum(context.WithoutCancel(ctx), disk, x.Shard, func(int64) {}); err != nil {
					return err
				}
			}
		}
		return context.Cause(ctx)
	})
}

func (r *Recoder) serveFree(ctx context.Context, _ Target, q setList) (setList, error) {
	return setList{Sets: convertAll[uint64](r.c.Sets.Free(ctx, convertAll[ais.SetID](q.Sets)))}, nil
}

func convertAll[To, From ~uint64](ids []From) (all []To) {
	for _, id := range ids {
		all = append(all, To(id))
	}
	return all
}

// callsAtOnce bounds the concurrent calls of each.
const callsAtOnce = 32

// each calls do for all items concurrently, and returns the error of the first that failed.
func each[T any](items []T, do func(T) error) error {
	return cmp.Or(flow.Map(len(items), callsAtOnce, func(i int) error { return do(items[i]) })...)
}
