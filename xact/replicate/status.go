package replicate

import (
	"cmp"
	"context"
	"slices"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
)

// The states of a replication.
const (
	StateSynced     = "synced"
	StateSyncing    = "syncing"
	StateIncomplete = "incomplete"
	StateFailing    = "failing"
)

// Status is the state of a bucket's replication, as of the job's last commit.
type Status struct {
	Lag                     time.Duration // of the oldest change that is not at the destination, failed keys included
	Working                 bool          // changes wait, or objects are being compared again
	Failing                 bool          // the last run failed, or keys did
	Failed, Skipped         []Key
	FailedMore, SkippedMore bool // the lists are incomplete
	LastError               string
	LastErrorTime           time.Time
	PruneNeeded             bool   // deletions may have been missed
	DataLost                bool   // the destination may have objects that the cluster has lost
	Mode                    string // "versions" or "current"; "" until the destination has answered
	ModeReason              string // why it is "current"
	TwoWay                  bool
	Ring                    bool // the destination replicates to the bucket through others
	Deletions               int  // that are kept until the destination has them

	Changes     int // that wait, as PendingChanges has counted; -1 if that has failed
	ChangesMore bool
	WaitsFor    string // what Verify has found

	bucket          ais.BucketID
	progress        *progress
	otherIncomplete bool
}

// State sums the status up.
func (s *Status) State() string {
	switch {
	case s.Failing:
		return StateFailing
	case s.Working || s.Changes != 0:
		return StateSyncing
	case len(s.Skipped) > 0 || s.SkippedMore || s.PruneNeeded || s.otherIncomplete:
		return StateIncomplete
	case s.WaitsFor != "":
		return StateSyncing
	}
	return StateSynced
}

// Key is a key that was not replicated.
type Key struct {
	Name, Reason string
	Since        time.Time
}

// StatusOf returns the status of a bucket. The error is of kind NotFound if it is not replicated.
func StatusOf(v *control.View, b *ais.Bucket, now time.Time) (*Status, error) {
	record := v.Replications()[b.ID]
	if record == nil {
		return nil, notReplicated(ais.NotFound, b)
	}
	p := progressOf(record)
	keys := func(entries []entry) (all []Key) {
		for _, e := range entries {
			all = append(all, Key{e.Name, e.Reason, time.Unix(e.Since, 0).UTC()})
		}
		return all
	}
	s := &Status{Lag: time.Duration(p.lag(now.Unix())) * time.Second, Working: p.Behind != 0 || p.Replay != nil || p.Backlog != nil || p.Cursor == "",
		Failing: p.Failures > 0 || len(p.Failed) > 0 || p.failedMore(), Failed: keys(p.Failed), Skipped: keys(p.Skipped), FailedMore: p.failedMore(),
		SkippedMore: p.SkippedMore, LastError: p.Error, PruneNeeded: p.PruneNeeded || p.DataLost, DataLost: p.DataLost, bucket: b.ID, progress: p}
	s.Working = s.Working || p.receiptDue(v, b)
	s.Deletions = p.Tally.Deletions + p.listedDeletions()
	s.Mode, s.ModeReason, s.TwoWay = p.Mode, p.Obstacle, p.Mutual
	s.Ring = p.Ring
	if p.Missing.Name != "" {
		s.Skipped = append(keys([]entry{p.Missing}), s.Skipped...)
	}
	if p.ErrorTime != 0 {
		s.LastErrorTime = time.Unix(p.ErrorTime, 0).UTC()
	}
	return s, nil
}

// PendingChanges counts the changes that wait, up to one page of the feed, and notes them in the status.
func (n Needs) PendingChanges(ctx context.Context, s *Status) (count int, more bool, err error) {
	p := cmp.Or(s.progress, new(progress))
	page, err := n.Feed.Changes(ctx, s.bucket, p.Cursor, ais.ChangesMax)
	if ais.IsCursorExpired(err) {
		page, err = n.Feed.Changes(ctx, s.bucket, "", ais.ChangesMax)
	}
	if err != nil {
		return 0, false, err
	}
	s.Changes = len(page.Changes)
	s.ChangesMore = page.More
	s.Deletions = deletionsIn(page) + p.listedDeletions()
	if page.More {
		s.Deletions = max(s.Deletions, p.Tally.Deletions+p.listedDeletions())
	}
	return s.Changes, s.ChangesMore, nil
}

// Passed reports whether replication needs the content of a version no longer. That also holds without replication.
func Passed(v *control.View, b *ais.Bucket, o *ais.Object) bool {
	record := v.Replications()[b.ID]
	if record == nil {
		return true
	}
	p := progressOf(record)
	return !p.covers(o) || p.passed(b, o) && !slices.ContainsFunc(p.Failed, func(e entry) bool { return e.Name == o.Name })
}

// covers reports whether the replication may be one that copies a version.
func (p *progress) covers(o *ais.Object) bool {
	return o.Latest || p.Mode == modeVersions || p.Mode == "" && p.CursorTime == 0
}

func (p *progress) passed(b *ais.Bucket, o *ais.Object) bool {
	at, _, err := feed.Span(p.settled(b), b)
	return err == nil && feed.PositionOf(o.Modified, 0).Less(at)
}
