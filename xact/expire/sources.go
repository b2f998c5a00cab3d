package expire

import (
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/siteorder"
	"github.com/ais/ais/xact/job"
)

// senderGrace lets a sender that has got its rules in the same moment say so before this site expires its copies.
const senderGrace = 10 * time.Second

// sources are the buckets from which a paired bucket has got versions. Each version is expired by one site, from which
// the result is replicated. Here it could expire twice, or by a tag or a history that has changed at its source.
type sources struct {
	Needs
	env      *job.Env
	task     *job.Task
	bucket   *ais.Bucket
	peer     siteorder.Site // the paired bucket to which this one replicates, or 0
	getsBack bool           // the changes of peer come here, and so do its expiries
	now      time.Time
}

// expire reports whether a version is left to another site.
func (s *sources) expire(ctx context.Context, e *ais.ListEntry) (bool, error) {
	switch {
	case e.DeleteMarker && s.peer != 0: // it has no lineage, and its removal is replicated from any site
		return false, nil
	case e.DeleteMarker:
		return s.govern(ctx, func(control.Receipt) bool { return true })
	case s.peer == 0 && len(s.receipts()) == 0:
		return false, nil
	}
	a, err := s.attributes(ctx, s.env, s.task, s.bucket, e)
	if ais.IsKind(err, ais.NotFound) {
		return true, nil
	} else if err != nil {
		return false, err
	}
	source := siteorder.LineageOf(&a).Source
	if source == 0 {
		return false, nil
	}
	if source == s.peer && s.getsBack {
		return true, nil
	}
	return s.govern(ctx, func(r control.Receipt) bool { return r.From == uint64(source) })
}

func (s *sources) receipts() []control.Receipt { return s.env.State.View().Receipts(s.bucket.ID) }

// govern reports whether one of some senders has rules and is in touch. If none is, their receipts first record that this
// site expires their copies, so that they do not take the sites for equal.
func (s *sources) govern(ctx context.Context, among func(control.Receipt) bool) (bool, error) {
	for _, r := range s.receipts() {
		if among(r) && s.now.Unix() < r.GovernsUnix {
			return true, nil
		}
	}
	unmarked := func(r control.Receipt) bool { return among(r) && !r.Lapsed }
	if !slices.ContainsFunc(s.receipts(), unmarked) {
		return false, nil
	}
	if err := flow.Sleep(ctx, min(senderGrace, time.Until(s.now.Add(senderGrace)))); err != nil {
		return false, err
	}
	for _, r := range s.receipts() {
		if !unmarked(r) {
			continue
		}
		if s.now.Unix() < r.GovernsUnix {
			return true, nil
		}
		if err := s.env.Propose(ctx, control.ReceiptLapse{Bucket: s.bucket.ID, From: r.From}); err != nil {
			return false, err
		}
	}
	return false, nil
}
