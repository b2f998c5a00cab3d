package device

import (
	"context"
	"fmt"
	"iter"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/test/jobtest"
	"github.com/ais/ais/xact/job"
)

type sparseChunks struct {
	chunks
	visited []uint32
}

func (c *sparseChunks) CopyChunks(_ context.Context, _ *control.Device, indices []uint32) (int, error) {
	if c.failAt != 0 && slices.Contains(indices, uint32(c.failAt)) {
		return 0, ais.Errorf(ais.Unavailable, "no replica")
	}
	c.visited = append(c.visited, indices...)
	return len(indices), nil
}

func (*sparseChunks) Unlisted(context.Context, *control.Device) (iter.Seq[uint32], error) {
	return slices.Values([]uint32{77}), nil
}

// shortPages returns one key at a time.
type shortPages struct{ job.Objects }

func (l shortPages) List(ctx context.Context, r *ais.ListRequest) (*ais.ListPage, error) {
	page, err := l.Objects.List(ctx, r)
	if len(page.Entries) > 1 {
		page.Entries, page.Truncated, page.Next = page.Entries[:1], true, page.Entries[0].Name
	}
	return page, err
}

func TestCloneVisitsOnlyStoredChunks(t *testing.T) {
	r, id := withSnapshot(t)
	r.Env.Objects = shortPages{&jobtest.Listing{Entries: []ais.ListEntry{{Name: "00000000"}, {Name: "0000000a"}, {Name: "0000000b"}, {Name: "00002fff"}}}}
	c := &sparseChunks{chunks: chunks{failAt: 11}}
	k, x := NewClone(Needs{c}), jobtest.On(create(r, "clone", &control.CloneSource{Device: id}))
	first := r.Run(k, x, "")
	if first.Stage != job.Broken || !isDue(r, k) {
		t.Fatalf("got %+v, want a failed run and an unfinished clone", first)
	}
	c.failAt = 0
	if got := r.Run(k, x, first.At); got.Stage != job.Done || isDue(r, k) || len(c.offsets) > 0 || fmt.Sprint(c.visited) != "[77 0 10 77 11 12287]" {
		t.Errorf("got %+v after visiting %v and the ranges %v", got, c.visited, c.offsets)
	}
}

func TestTrimVisitsAChunkThatARollbackAbandons(t *testing.T) {
	r, id := withSnapshot(t)
	r.Apply(control.DeviceRollback{ID: id, Token: r.Env.State.View().Devices()[0].Token})
	r.Env.Objects = &jobtest.Listing{Entries: []ais.ListEntry{{Name: "0", Size: 1, Latest: true}, {Name: "1", Size: 1, Latest: true, Version: ais.VersionID(ais.MakeStamp(1, 1, 0, 1))}}}
	c := &chunks{}
	if got := r.Run(NewTrim(Needs{c}), jobtest.On(id), ""); got.Stage != job.Done || fmt.Sprint(c.trimmed) != "[[1]]" {
		t.Errorf("got %+v after trimming %v, want chunk 1 trimmed", got, c.trimmed)
	}
}
