package job

import (
	"cmp"
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Scan lists the keys of one bucket that a task covers: in a partitioned job those of which this target is the home,
// and otherwise all.
type Scan struct {
	Bucket *ais.Bucket
	After  string // all keys up to this one are done
	// Partial lets Versions leave out the copies of a cached bucket that no reachable node has. Omitted says that it has.
	Partial, Omitted bool

	env  *Env
	task *Task
}

// EachBucket calls do for the job's bucket, or for every bucket that want selects if the job names none. It resumes at
// the checkpoint. After a transient failure it calls do again, with Scan.After at the last key that was done.
func EachBucket(ctx context.Context, env *Env, t *Task, want func(*ais.Bucket) bool, do func(*Scan) error) error {
	if id := t.Job.Scope.Bucket; id != 0 {
		b, err := env.Bucket(id)
		if err != nil || !want(b) {
			return err
		}
		s := &Scan{Bucket: b, After: t.At, env: env, task: t}
		return persist(ctx, func() error { return do(s) })
	}
	// The checkpoint is "bucket id:key".
	text, after, _ := strings.Cut(t.At, ":")
	first, _ := strconv.ParseUint(text, 10, 64) // 0 without a checkpoint
	buckets := slices.SortedFunc(slices.Values(env.State.View().Buckets()), func(a, b *ais.Bucket) int { return cmp.Compare(a.ID, b.ID) })
	for _, listed := range buckets {
		b, ok := env.State.View().BucketByID(listed.ID) // it may have changed during the buckets before it
		if !ok || uint64(b.ID) < first || b.Deleting || !want(b) {
			continue
		}
		s := &Scan{Bucket: b, env: env, task: t}
		if uint64(b.ID) == first {
			s.After = after
		}
		switch err := persist(ctx, func() error { return do(s) }); {
		case ctx.Err() != nil:
			return context.Cause(ctx)
		case err == nil, ais.IsKind(err, ais.NotFound) && ais.NounOf(err) == ais.NounBucket:
		case General(err):
			return err
		default:
			t.Leave(b.Name, err)
		}
		t.Reached(strconv.FormatUint(uint64(b.ID)+1, 10) + ":")
	}
	return nil
}

// Versions lists the versions of the keys under a prefix, newest first within a key, and passes each page to visit.
// The versions of a key may continue on the next page unless last is set. visit returns the last key that it has
// finished, or "", which becomes the checkpoint. Prefixes must be scanned in ascending order.
func (s *Scan) Versions(ctx context.Context, prefix string, visit func(page []ais.ListEntry, last bool) (done string, err error)) error {
	list := ais.ListRequest{Bucket: s.Bucket, Prefix: prefix, After: s.After, Versions: true, CopiesOnly: true, Partial: s.Partial, Limit: ais.ListLimitMax}
	return s.pages(ctx, list, visit)
}

// Noncurrent is Versions for the whole bucket, but may skip the keys that have only a current version.
func (s *Scan) Noncurrent(ctx context.Context, visit func(page []ais.ListEntry, last bool) (done string, err error)) error {
	return s.pages(ctx, ais.ListRequest{Bucket: s.Bucket, After: s.After, Versions: true, Noncurrent: true, Limit: ais.ListLimitMax}, visit)
}

// Tagged returns one page of the keys whose current version has some tags. It does not move the checkpoint.
func (s *Scan) Tagged(ctx context.Context, tags ais.TagFilter, prefix, after string, limit int) (*ais.ListPage, error) {
	defer s.task.Pulse()
	return s.list(ctx, &ais.ListRequest{Bucket: s.Bucket, Prefix: prefix, After: after, Tags: &tags, CopiesOnly: true, Limit: limit})
}

func (s *Scan) pages(ctx context.Context, list ais.ListRequest, visit func([]ais.ListEntry, bool) (string, error)) error {
	for more := true; more; {
		err := s.env.Compute(ctx, s.task, func() error {
			page, err := s.list(ctx, &list)
			if err != nil {
				return err
			}
			more, list.After, list.AfterVersion = page.Truncated, page.Next, &page.NextVersion
			s.Omitted = s.Omitted || page.Partial
			s.task.Pulse()
			done, err := visit(page.Entries, !more)
			if done != "" {
				s.reached(done)
			}
			return err
		})
		if err != nil {
			return err
		}
	}
	return nil
}

// Uploads passes each open multipart upload to visit.
func (s *Scan) Uploads(ctx context.Context, visit func(*ais.Upload) error) error {
	list := ais.UploadListRequest{Bucket: s.Bucket, Limit: ais.ListLimitMax}
	for {
		page, err := s.listUploads(ctx, &list)
		if err != nil {
			return err
		}
		s.task.Pulse()
		for i := range page.Uploads {
			if err := visit(&page.Uploads[i]); err != nil {
				return err
			}
		}
		if !page.Truncated {
			return nil
		}
		list.AfterName, list.AfterUpload = page.NextName, page.NextUpload
	}
}

func (s *Scan) reached(key string) {
	if s.After = key; s.task.Job.Scope.Bucket == 0 {
		key = strconv.FormatUint(uint64(s.Bucket.ID), 10) + ":" + key
	}
	s.task.Reached(key)
}

func (s *Scan) list(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	own, err := s.own()
	switch {
	case err != nil || own.empty():
		return &ais.ListPage{}, err
	case own.slots == nil:
		return s.env.Objects.List(ctx, r)
	}
	page, err := s.env.Home.List(ctx, own.version, r)
	if err == nil {
		page.Entries = slices.DeleteFunc(page.Entries, func(e ais.ListEntry) bool { return !own.has(e.Name) })
	}
	return page, err
}

func (s *Scan) listUploads(ctx context.Context, r *ais.UploadListRequest) (*ais.UploadPage, error) {
	own, err := s.own()
	switch {
	case err != nil || own.empty():
		return &ais.UploadPage{}, err
	case own.slots == nil:
		return s.env.Objects.ListUploads(ctx, r)
	}
	page, err := s.env.Home.ListUploads(ctx, own.version, r)
	if err == nil {
		page.Uploads = slices.DeleteFunc(page.Uploads, func(u ais.Upload) bool { return !own.has(u.Name) })
	}
	return page, err
}

// ownKeys is the keys of a bucket that a task covers under one map.
type ownKeys struct {
	version ais.MapVersion
	slots   *ais.SlotSet // nil covers all
	seed    uint64
	bucket  ais.BucketID
}

func (o ownKeys) empty() bool { return o.slots != nil && *o.slots == ais.SlotSet{} }

func (o ownKeys) has(key string) bool { return o.slots.Has(cmap.SlotOf(o.seed, o.bucket, key)) }

// own drops the slots that have moved to another home, which scans them from the start. If there were any it fails with
// StaleMap, because the caller may have seen only some of the versions of a key.
func (s *Scan) own() (ownKeys, error) {
	view, t := s.env.State.View(), s.task
	m := view.Map()
	t.mu.Lock()
	defer t.mu.Unlock()
	if t.slots != nil && t.narrowed != m.Version() {
		kept := *t.slots
		for slot := range t.slots.All() {
			if home, _ := m.Home(slot); home != s.env.Self {
				kept.Remove(slot)
			}
		}
		if t.narrowed = m.Version(); kept != *t.slots {
			t.slots = &kept
			return ownKeys{}, ais.Errorf(ais.StaleMap, "slots have moved under map %d", m.Version())
		}
	}
	return ownKeys{version: m.Version(), slots: t.slots, seed: uint64(view.Cluster().HashSeed), bucket: s.Bucket.ID}, nil
}

// EachArchived visits the versions in an archive state, or with 0 in any, of the keys of which this target is the home.
// It reads only their index rows.
func EachArchived(ctx context.Context, env *Env, b *ais.Bucket, state ais.ArchiveState, visit func(*ais.ListEntry) error) error {
	list := ais.ListRequest{Bucket: b, Versions: true, Tags: ais.ArchiveFilter(state), Limit: ais.ListLimitMax}
	for more := true; more; {
		page, err := env.Home.List(ctx, env.State.View().Map().Version(), &list)
		if err != nil {
			return err
		}
		for i := range page.Entries {
			if err := visit(&page.Entries[i]); err != nil {
				return err
			}
		}
		more, list.After, list.AfterVersion = page.Truncated, page.Next, &page.NextVersion
	}
	return nil
}
