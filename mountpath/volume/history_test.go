package volume

import (
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/siteorder"
)

// The versions of another site arrive in any order, and its null version can rank below the one that it replaces.
func TestTheHighestCreatedIsCurrent(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	random := rand.New(rand.NewPCG(1, 2))
	for key := range 60 {
		name, want := string(rune('A'+key)), siteorder.History{}
		tx, err := b.s.Begin(t.Context(), testBucket, name)
		if err != nil {
			t.Fatal(err)
		}
		for _, n := range random.Perm(6) {
			e := Entry{Created: ais.MakeStamp(0xfffe, 0, 0, uint64(n)), Versioned: random.IntN(3) == 0, Marker: random.IntN(2) == 0}
			p, err := tx.Put(e)
			if err != nil {
				t.Error(err)
				break
			}
			r := siteorder.RecordOf(p.Object)
			if r.Created = e.Created; e.Marker {
				r.Kind = siteorder.Marker
			}
			want.Set(r)
			head, _ := tx.Head(r.Version)
			all, _ := b.s.History(testBucket, name)
			if unlocked, err := b.s.Head(testBucket, name, r.Version); err != nil || !slices.Equal(unlocked.Records, head.Records) || len(head.Records) > 2 {
				t.Errorf("key %s: got the head %+v, %v, want %+v", name, unlocked, err, head)
			}
			current, _ := tx.Current()
			if newest := want.Newest(); head.Newest() != newest || head.Of(r.Version) != r || len(all.Records) != len(want.Records) || (current != nil) != (newest.Kind == siteorder.Data) {
				t.Errorf("key %s: got %+v with the current version %v, want %+v", name, all, current, want)
			}
		}
		tx.End()
	}
	b.exact()
}
