package stripe

import (
	"bytes"
	"math/rand/v2"
	"slices"
	"testing"

	"github.com/ais/ais"
)

// TestLayout pins the format: block b is in shard b mod K, behind the earlier blocks of that shard.
func TestLayout(t *testing.T) {
	all, random := make([]byte, 11*65536+77), rand.New(rand.NewPCG(1, 2))
	_, _ = rand.NewChaCha8([32]byte{}).Read(all)
	for w := Width(1); w <= 5; w++ {
		bodies := make([][]byte, w)
		for b, block := range slices.Collect(slices.Chunk(all, 65536)) {
			bodies[b%int(w)] = append(bodies[b%int(w)], block...)
		}
		if got, want := w.Body(int64(len(all))), int64(len(bodies[0])+4095)&^4095; got != want {
			t.Errorf("width %d: a body has %d bytes, want %d", w, got, want)
		}
		for range 100 {
			from := random.Int64N(int64(len(all))) &^ (1<<random.IntN(18) - 1)
			to := from + random.Int64N(int64(len(all))-from+1)&^(1<<random.IntN(18)-1)
			for i, body := range bodies {
				if got := bytes.Join(slices.Collect(w.Pieces(i, all[from:to], from)), nil); !bytes.Equal(got, body[w.Before(i, from):w.Before(i, to)]) {
					t.Fatalf("width %d: shard %d has other bytes of the range %d to %d", w, i, from, to)
				}
			}
		}
	}
}

func TestNoShardIsAStripe(t *testing.T) {
	if widest := ais.MakeSetID(1, 28, 4); Is(widest.Volume(31)) || len(Volumes(widest)) != 28 {
		t.Error("the last shard of the widest set counts as its stripe")
	}
	if set := ais.MakeSetID(1, 27, 4); !Is(set.Volume(31)) || Is(set.Volume(30)) || Is(31) {
		t.Error("only number 31 of a coded set is its stripe")
	}
}
