package target

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

// townTags are the tags of a value that a client of the town writes.
func townTags(value string) []ais.Pair {
	return []ais.Pair{{Name: "odd", Value: fmt.Sprint(value[len(value)-1] % 2)}}
}

// listAll returns all pages of a target's share of a listing.
func listAll(ctx context.Context, t *Target, r ais.ListRequest) (all []ais.ListEntry, err error) {
	for {
		page, err := t.List(ctx, 0, &replica.ListHomed{Map: t.cluster.Load().Version(), Request: r})
		if err != nil {
			return nil, err
		}
		if all = append(all, page.Entries...); !page.Truncated {
			return all, nil
		}
		if r.After = page.Next; r.Versions {
			r.AfterVersion = &page.NextVersion
		}
	}
}

func usageOf(ctx context.Context, t *Target, b *ais.Bucket, source UsageSource, slots *ais.SlotSet) (*UsageShare, error) {
	return t.Usage(ctx, &UsageQuery{Map: t.cluster.Load().Version(), Copies: t.opt.Copies(b.ID), Buckets: []ais.BucketID{b.ID}, Source: source, Slots: slots})
}

// auditUsage compares every store's counters and tag rows with a recount, and every home's usage and tag search with its listing.
func (w *town) auditUsage() {
	w.t.Helper()
	for _, c := range w.living() {
		for i, st := range c.target.disks.Stores() {
			if err := st.CheckAccount(); err != nil {
				w.t.Errorf("node %d, store %d: %v", c.id, i, err)
			}
		}
		for _, b := range w.bucket {
			err := compareWithListing(w.ctx, c.target, b)
			for n := 0; n < 100 && (ais.IsKind(err, ais.Unavailable) || ais.IsKind(err, ais.StaleMap)); n++ {
				w.sleep(100 * time.Millisecond)
				err = compareWithListing(w.ctx, c.target, b)
			}
			if err != nil {
				w.t.Errorf("node %d, bucket %s: %v", c.id, b.Name, err)
			}
		}
	}
}

func compareWithListing(ctx context.Context, t *Target, b *ais.Bucket) error {
	listed, err := listAll(ctx, t, ais.ListRequest{Bucket: b, Versions: true, Limit: 1000})
	if err != nil {
		return err
	}
	share, err := usageOf(ctx, t, b, UsageHomed, nil)
	if err != nil {
		return err
	}
	if n := share.Missing.Count(); n > 0 {
		return ais.Errorf(ais.Unavailable, "the usage of %d slots is not exact", n)
	}
	got, filter := share.Buckets[0].Usage, ais.TagFilter(townTags("1"))
	want := ais.Usage{UploadBytes: got.UploadBytes} // CheckAccount has recounted them
	var tagged []string
	for _, e := range listed {
		if e.DeleteMarker {
			want.DeleteMarkers++
			continue
		}
		if want.Add(ais.Usage{Versions: 1, Bytes: e.Size}); !e.Latest {
			continue
		}
		want.Objects++
		o, err := t.Stat(ctx, b, e.Name, nil)
		if err != nil {
			return err
		}
		if filter.Matches(o.Attributes.Tags) {
			tagged = append(tagged, e.Name)
		}
	}
	if got != want {
		return fmt.Errorf("the usage is %+v, the listing gives %+v", got, want)
	}
	found, err := listAll(ctx, t, ais.ListRequest{Bucket: b, Tags: &filter, Limit: 2})
	if err == nil && !slices.EqualFunc(found, tagged, func(e ais.ListEntry, name string) bool { return e.Name == name }) {
		return fmt.Errorf("a tag search finds %v, want %v", found, tagged)
	}
	return err
}

func TestUsageWhileTheHomeIsBackfilled(t *testing.T) {
	for copies := 1; copies <= 2; copies++ {
		tell(t, 3, copies, townKeys(1), func(s *teller) {
			s.put("k0", "old")
			s.fill(false)
			home := s.joinAsHome("k0").target
			var share *UsageShare
			s.await("the new home answers", time.Minute, func() bool {
				var err error
				share, err = usageOf(s.ctx, home, s.b, UsageHomed, nil)
				return err == nil
			})
			if !share.Missing.Has(s.slot("k0")) {
				t.Fatal("the new home claims to have counted a slot that it lacks")
			}
			total, missing := share.Buckets[0].Usage, share.Missing
			for _, source := range []UsageSource{UsageInSync, UsageBackfilling, UsageFormer} {
				for _, c := range s.living() {
					s.await("a target answers", time.Minute, func() bool {
						var err error
						share, err = usageOf(s.ctx, c.target, s.b, source, &missing)
						return err == nil
					})
					total.Add(share.Buckets[0].Usage)
					missing = share.Missing
				}
			}
			if want := (ais.Usage{Objects: 1, Versions: 1, Bytes: 100}); total != want || missing.Count() > 0 {
				t.Errorf("copies=%d: got %+v with %d slots missing, want %+v", copies, total, missing.Count(), want)
			}
			s.fill(true)
		})
	}
}

// A home that was away still has the old tags in its index, and a new home has none. Objects above adoptMost stay where they are.
func TestTagSearchWhileTheHomeIsBackfilled(t *testing.T) {
	for _, size := range []int{100, adoptMost + 1} {
		tell(t, 3, 2, townKeys(1), func(s *teller) {
			put := func(value, colour string) { s.putSized("k0", value, size, ais.Pair{Name: "colour", Value: colour}) }
			want := func(when, colour string, n int) {
				var found []ais.ListEntry
				s.await("the home answers a search", time.Minute, func() bool {
					var err error
					found, err = listAll(s.ctx, s.home("k0").target, ais.ListRequest{Bucket: s.b, Limit: 1, Tags: &ais.TagFilter{{Name: "colour", Value: colour}}})
					return err == nil
				})
				if len(found) != n {
					t.Errorf("%d bytes, %s: a search for %s finds %v, want %d objects", size, when, colour, found, n)
				}
			}
			put("first", "red")
			s.fill(false)
			home := s.home("k0")
			s.down(home)
			want("the home is away", "red", 1)
			put("second", "blue")
			s.back(home)
			want("the home is back", "red", 0)
			want("the home is back", "blue", 1)
			s.joinAsHome("k0")
			want("at a new home", "blue", 1)
			want("at a new home", "red", 0)
			s.fill(true)
		})
	}
}
