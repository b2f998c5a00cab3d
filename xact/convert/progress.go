package convert

import (
	"context"
	"sync"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/job"
)

const (
	measureEvery = 2 * time.Second
	measureMax   = 10 * time.Second
)

// backlog is what is known about the bytes of a bucket. All figures are without redundancy.
type backlog struct {
	size        int64   // of the bucket, at the start of the run
	plain       int64   // the part of size that was in no coded set then
	unrewritten float64 // the share of size whose entries still have the old copy count
	coded       codedBytes
	recode      bool // the job ends by erasure-coding all plain copies
}

// remaining returns the bytes that do not follow the policy yet. A byte counts once, however many phases move it.
func (b backlog) remaining() int64 {
	toRewrite := int64(b.unrewritten * float64(b.size))
	toMove := b.coded.Outdated + int64(b.unrewritten*float64(b.plain))
	if b.recode {
		toMove = max(toMove, b.size-b.coded.Current)
	}
	return max(toRewrite, toMove)
}

// meter sets the progress of a conversion from what is left in the cluster. The conversion never depends on it.
type meter struct {
	needs  Needs
	env    *job.Env
	task   *job.Task
	bucket *ais.Bucket
	first  int // the slots below it were rewritten by earlier runs

	rewritten atomic.Int64 // bytes, in this run

	backlog  backlog
	measured bool // the task has its total
}

// during keeps the progress current while work runs.
func (m *meter) during(ctx context.Context, work func() error) error {
	m.measure(ctx)
	ctx, stop := context.WithCancel(ctx)
	var measuring sync.WaitGroup
	measuring.Go(func() {
		for flow.Sleep(ctx, measureEvery) == nil {
			m.measure(ctx)
		}
	})
	err := work()
	stop()
	measuring.Wait()
	if err == nil {
		m.task.Remains(0)
	}
	return err
}

// measure leaves the progress as it is if the cluster cannot be measured now.
func (m *meter) measure(ctx context.Context) {
	ctx, cancel := context.WithTimeout(ctx, measureMax)
	defer cancel()
	b := &m.backlog
	if !m.measured {
		size, err := m.size(ctx)
		if err != nil {
			return
		}
		b.size = size
	}
	view := m.env.State.View()
	history := view.CopyHistories()[m.bucket.ID]
	if history == nil {
		return
	}
	b.unrewritten = 0
	if history.Rewriting() {
		b.unrewritten = max(0, 1-float64(m.first)/ais.Slots-float64(m.rewritten.Load())/float64(max(1, b.size)))
	}
	coded, ok := m.askTargets(ctx, view.Map(), view.Policy(m.bucket), entryCopies(history, view.Map().Settled(), b.unrewritten))
	if !ok {
		return
	}
	b.coded = coded
	if !m.measured {
		b.plain = max(0, b.size-coded.Outdated-coded.Current)
		m.task.ExpectRemaining(b.remaining())
		m.measured = true
	}
	m.task.Remains(b.remaining())
}

// size returns the bytes that the cluster stores of the bucket, without redundancy.
func (m *meter) size(ctx context.Context) (int64, error) {
	usage, err := m.needs.Usage(ctx, []*ais.Bucket{m.bucket})
	if err != nil {
		return 0, err
	}
	return usage[0].Bytes + usage[0].UploadBytes - usage[0].ReleasedBytes - usage[0].SavedBytes, nil
}

// entryCopies returns how many stores point to a coded record, on average. Additional replicas come with the
// rewriting, and surplus ones stay until the map settles.
func entryCopies(h *ais.CopyHistory, settled ais.MapVersion, unrewritten float64) float64 {
	old := float64(h.Live(settled)[0].Copies)
	return max(old, old*unrewritten+float64(h.Wanted)*(1-unrewritten))
}

// askTargets returns the bucket's bytes in coded sets. A target that does not answer counts as the average of the others.
func (m *meter) askTargets(ctx context.Context, cluster *cmap.Map, policy ais.Policy, copies float64) (sum codedBytes, ok bool) {
	query := codedQuery{Bucket: uint64(m.bucket.ID), Data: policy.Data, Parity: policy.Parity}
	members := cluster.Members()
	replies := flow.Map(len(members), len(members), func(i int) *codedBytes {
		if members[i].Still() {
			return nil
		}
		reply, err := measureCoded.Call(ctx, m.env.Peers, members[i].ID, query)
		if err != nil {
			return nil
		}
		return &reply
	})
	answered := 0
	for _, reply := range replies {
		if reply != nil {
			answered++
			sum.Current += reply.Current
			sum.Outdated += reply.Outdated
		}
	}
	if answered == 0 {
		return sum, false
	}
	scale := float64(len(members)) / float64(answered) / copies
	return codedBytes{Current: int64(scale * float64(sum.Current)), Outdated: int64(scale * float64(sum.Outdated))}, true
}

// Uncoded returns about how many bytes of a bucket are in no coded set, without redundancy. It is 0 if that cannot be measured.
func (n Needs) Uncoded(ctx context.Context, env *job.Env, b *ais.Bucket) int64 {
	if n.Usage == nil || n.Coded == nil {
		return 0
	}
	m, view := meter{needs: n, env: env, bucket: b}, env.State.View()
	size, err := m.size(ctx)
	if err != nil {
		return 0
	}
	coded, ok := m.askTargets(ctx, view.Map(), view.Policy(b), float64(view.Copies(b)))
	if !ok {
		return 0
	}
	return max(0, size-coded.Current-coded.Outdated)
}
