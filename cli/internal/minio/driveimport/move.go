//go:build linux

package driveimport

import (
	"context"
	"errors"
	"fmt"
	"slices"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cli/internal/minio/drivesource"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/cli/internal/minio/serverimport"
	"github.com/ais/ais/xact/importbucket"
)

// Move is an import that deletes each key from the drive once the cluster has it, so that it needs little free space.
//
// It works in rounds. A round shows the import jobs the next keys that fit into half of the free space, and then sweeps them:
// it reads each back, and deletes its files if all versions are equal. With 80 GB of objects and 10 GB to spare, that is 16
// rounds of 5 GB. The buckets are read-only until the last round has ended.
//
// The drive is the only record of what is left to do. A start first sweeps all keys that the cluster already has, which returns
// the space of an interrupted round.
//
// The cluster holds the only copy of a swept key, and the source no longer lists it. So no job may apply the source's deletions.
type Move struct {
	*Import // with Copied
	// Room returns the bytes that the cluster can still store.
	Room func() (int64, error)
	// Cramped is told of a key that needs more than that. Its job then waits for space.
	Cramped func(key string, needed, room int64)
}

// Footprint is a generous estimate of the space that versions take in a node: beside the content, each has a record, index
// entries and an entry in its slot's log.
func Footprint(s miniodrive.Size) int64 { return s.Bytes + s.Bytes/100 + s.Entries*(2<<10) }

// Run moves the drive and makes its buckets writable.
func (m *Move) Run(ctx context.Context) (*Result, error) {
	if err := m.stopEarlierJobs(ctx); err != nil {
		return nil, err
	}
	return m.serve(ctx, m.move)
}

// stopEarlierJobs ends the jobs of a killed run before they can reach the drive. One may be the final pass of a copy.
func (m *Move) stopEarlierJobs(ctx context.Context) error {
	jobs, err := m.Client.Xactions(ctx, importbucket.Name)
	if err != nil {
		return err
	}
	for _, x := range jobs {
		if x.Ended != nil || x.Parameters[importbucket.ParameterRelease] != "" { // a release reads and deletes nothing
			continue
		}
		if _, err := m.Client.StopXaction(ctx, x.ID); err != nil && !ais.IsKind(err, ais.Precondition) { // it has just ended
			return fmt.Errorf("stop job %s of an earlier start: %w", x.ID, err)
		}
		if _, err := m.Client.WatchXaction(ctx, x.ID, func(*api.Xaction) {}); err != nil {
			return err
		}
	}
	return nil
}

func (m *Move) move(ctx context.Context, inventory *serverimport.Inventory, source *drivesource.Source) (*Result, error) {
	source.Show(drivesource.Window{})
	s := &sweeper{drive: m.Drive, client: m.Client, activity: m.Survey.State.Activity}
	if err := s.resume(); err != nil {
		return nil, err
	}
	rounds := &rounds{Move: m, sweeper: s, rest: m.Survey.Buckets}
	for _, b := range m.Survey.Buckets {
		rounds.progress.BytesTotal += b.Bytes
	}
	for _, b := range m.Survey.Buckets {
		if err := s.sweepCopied(ctx, b.Name); err != nil {
			return nil, err
		}
	}
	for len(rounds.rest) > 0 {
		if err := rounds.next(ctx, inventory, source); err != nil {
			return nil, err
		}
	}
	conclude := func(report *serverimport.Report) *Result {
		r := m.result(report, source)
		r.Notes = slices.Concat(r.Notes, rounds.problems, s.notes())
		r.Lacking = r.Lacking || s.left > 0
		return r
	}
	report, err := m.copyReadOnly(ctx, inventory, source, serverimport.Options{Partial: true}) // the users, and the empty buckets
	if err != nil {
		return nil, err
	}
	if err := m.Copied(conclude(report)); err != nil {
		return nil, err
	}
	if report, err = m.finish(ctx, inventory, serverimport.Options{Partial: true}); err != nil {
		return nil, err
	}
	return conclude(report), nil
}

// rounds is the position of a move.
type rounds struct {
	*Move
	sweeper  *sweeper
	rest     []miniodrive.Bucket // the first may have been begun
	after    string              // the last key of rest[0] that has had its round
	progress serverimport.Progress
	problems []serverimport.Note
}

// next runs one round.
func (r *rounds) next(ctx context.Context, all *serverimport.Inventory, source *drivesource.Source) error {
	window, err := r.choose(ctx)
	if err != nil || len(window) == 0 {
		return err
	}
	part := &serverimport.Inventory{MinIO: true} // the users follow at the end
	for _, b := range all.Buckets {
		if _, shown := window[b.Name]; shown {
			part.Buckets = append(part.Buckets, b)
		}
	}
	source.Show(window)
	report, err := r.copyReadOnly(ctx, part, source, serverimport.Options{Partial: true})
	source.Show(drivesource.Window{})
	if err != nil {
		return err
	}
	for _, b := range report.Buckets {
		if b.Interrupted {
			return ais.Errorf(ais.Unavailable, "bucket %s: %s", b.Name, b.Problems[0])
		}
		for _, problem := range b.Problems {
			r.problems = append(r.problems, note("bucket", b.Name, "%s", problem))
		}
		if b.State == serverimport.Skipped {
			continue
		}
		if err := r.sweeper.sweep(ctx, b.Name, window[b.Name]); err != nil {
			return err
		}
	}
	r.report()
	return nil
}

func (r *rounds) report() {
	r.progress.Step = "moving"
	r.progress.BucketsTotal = len(r.Survey.Buckets)
	r.progress.Buckets = len(r.Survey.Buckets) - len(r.rest)
	r.progress.Bytes = r.sweeper.swept
	if r.Progress != nil {
		r.Progress(r.progress)
	}
}

// choose returns the keys of the next round, and advances past them. It takes at least one, unless none is left.
func (r *rounds) choose(ctx context.Context) (drivesource.Window, error) {
	room, err := r.Room()
	if err != nil {
		return nil, err
	}
	window := drivesource.Window{}
	var taken int64
	for ; len(r.rest) > 0; r.rest = r.rest[1:] {
		bucket, first := r.rest[0].Name, r.after
		for cursor := r.Drive.List(bucket, "", first); ; {
			o, err := nextKey(ctx, cursor)
			if err != nil {
				return nil, err
			}
			if o == nil {
				break
			}
			needed := Footprint(o.Size())
			if len(window) > 0 && taken+needed > room/2 {
				return window, nil
			}
			if needed > room {
				r.Cramped(bucket+"/"+o.Key, needed, room)
			}
			taken += needed
			r.after = o.Key
			window[bucket] = drivesource.Range{After: first, Last: o.Key}
		}
		r.after = ""
	}
	return window, nil
}

// nextKey returns the next key that has versions, or nil after the last. It skips damage, which the survey has named.
func nextKey(ctx context.Context, cursor *miniodrive.Cursor) (*miniodrive.Object, error) {
	for ctx.Err() == nil {
		o, err := cursor.Next()
		if !errors.As(err, new(*miniodrive.Damage)) && (o == nil || len(o.Versions) > 0) {
			return o, err
		}
	}
	return nil, context.Cause(ctx)
}
