package volume

import (
	"fmt"
	"slices"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/space"
)

func TestCopyingOutOfASetBeginsOnlyIfItFits(t *testing.T) {
	objects := map[string][]byte{}
	for i := range 20 {
		objects[fmt.Sprint("k", i)] = noise(uint64(i), 100<<10)
	}
	b, _ := packedBenchBy(t, objects, func(s *Store, references [][]byte) error {
		config := *s.config.Load()
		config.VacuumAsked = true // otherwise the emptied volume goes at some moment, and makes room
		if err := s.SetConfig(config); err != nil {
			return err
		}
		return s.Take(t.Context(), references, TakeOptions{Held: true})
	})
	shard, account := b.s.ShardRefs()[0], b.s.Space()
	if err := account.Refresh(); err != nil { // the last one may be from before the seal, which frees preallocated space
		t.Fatal(err)
	}
	others, err := account.Reserve(space.Client, account.Room(space.Client)-account.Reserved()/2-shard.Live/2, "others")
	if err != nil {
		t.Fatal(err)
	}
	if err := b.s.Vacuum(t.Context(), shard.Volume, func(int64) {}); !ais.IsKind(err, ais.Exhausted) {
		t.Fatalf("with room for half of the shard: got %v, want kind Exhausted", err)
	}
	if b.s.shards.isLeaving(shard.Volume) || b.s.ShardRefs()[0] != shard {
		t.Errorf("the refused shard was begun: %+v, was %+v", b.s.ShardRefs()[0], shard)
	}
	others.Release()
	if err := b.s.Vacuum(t.Context(), shard.Volume, func(int64) {}); err != nil || b.s.ShardRefs()[0] == shard {
		t.Errorf("with room: got %v and %+v", err, b.s.ShardRefs())
	}
	for name, data := range objects {
		b.want(name, data)
	}
}

func TestAStoreLeavesOnlyEmptyShardsByItself(t *testing.T) {
	objects := map[string][]byte{}
	for i := range 20 {
		objects[fmt.Sprint("k", i)] = noise(uint64(i), 100<<10)
	}
	b, _ := packedBench(t, objects)
	for name := range objects {
		b.delete(name)
	}
	if due := b.s.codedGarbage(); len(due) > 0 {
		t.Errorf("shards with live records are due: %+v", due)
	}
}

func TestTheFullestStoreIsEncodedFirst(t *testing.T) {
	var stores []*Store
	for _, objects := range []int{1, 20, 10} {
		b := newBench(t, disk.NewMem(disk.Options{Capacity: 256 << 20}))
		b.start()
		t.Cleanup(b.end)
		for i := range objects {
			b.put(fmt.Sprint(i), noise(1, 1<<20))
		}
		if err := b.s.space.look(); err != nil {
			t.Fatal(err)
		}
		stores = append(stores, b.s)
	}
	var got []int
	for i := range FullestFirst(slices.All(stores)) {
		got = append(got, i)
	}
	if want := []int{1, 2, 0}; !slices.Equal(got, want) {
		t.Errorf("got the order %v, want %v", got, want)
	}
}
