package erasure

import (
	"bytes"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/mountpath/stripe"
)

// rowCoder returns a writer of a set whose shards are all on this node.
func rowCoder(t testing.TB, k, m int) *StripeWriter {
	code, err := new(codes).code(k, m)
	if err != nil {
		t.Fatal(err)
	}
	return &StripeWriter{code: code, width: stripe.Width(k), here: slices.Repeat([]bool{true}, k+m)}
}

// codeInPasses is codeRows without a carry. It copies all rows, then codes them, and then hashes them.
func (w *StripeWriter) codeInPasses(p []byte, size int) ([]shardBytes, error) {
	bodies := make([][]byte, len(w.here))
	for i := range bodies {
		bodies[i] = bufpool.Get(size)
	}
	for i, rest := range bodies[:w.width] {
		for piece := range w.width.Pieces(i, p, 0) {
			rest = rest[copy(rest, piece):]
		}
		clear(rest)
	}
	err := w.code.Encode(bodies)
	shards := make([]shardBytes, len(bodies))
	for i, body := range bodies {
		shards[i].bytes = body
		shards[i].table.Add(body)
	}
	return shards, err
}

func recycleShards(shards []shardBytes) {
	for _, s := range shards {
		bufpool.Put(s.bytes)
	}
}

func TestRowsFollowTheStripe(t *testing.T) {
	const block = stripe.Block
	data := bodies(1, 1, 9*block)[0]
	for _, c := range []struct{ carried, fresh, size int }{
		{0, 9 * block, 3 * block},
		{block + 7, 5*block - 7, 2 * block},
		{3*block - 1, 1, block},
		{2*block + 1, 0, 2*block + 4096}, // a body that ends early is filled with zeros
		{5000, 0, 8192},                  // the last row is short
	} {
		w := rowCoder(t, 3, 2)
		want, err := w.codeInPasses(data[:c.carried+c.fresh], c.size)
		if err != nil {
			t.Fatal(err)
		}
		for range w.here { // a buffer from the pool holds other bytes
			bufpool.Put(append(bufpool.Get(c.size)[:0], data[:c.size]...))
		}
		w.carry = data[:c.carried]
		got, err := w.codeRows(data[c.carried:][:c.fresh], c.size)
		if err != nil {
			t.Fatal(err)
		}
		for i := range want {
			if !bytes.Equal(got[i].bytes, want[i].bytes) {
				t.Errorf("%+v: shard %d has other bytes", c, i)
			}
			if got[i].table.Checksum(0) != want[i].table.Checksum(0) {
				t.Errorf("%+v: shard %d has other hashes", c, i)
			}
		}
	}
}

// BenchmarkCodeRows reports the time of codeRows as a share of that of codeInPasses. As in an upload, the extent has
// just been received, and the buffers of the shards have waited for the disk.
func BenchmarkCodeRows(b *testing.B) {
	w, extent := rowCoder(b, 2, 2), bodies(1, 1, ais.ExtentMax)[0]
	waiting := make([][]shardBytes, 32)
	var took [2]time.Duration
	for b.Loop() {
		for way, code := range []func([]byte, int) ([]shardBytes, error){w.codeRows, w.codeInPasses} {
			recycleShards(waiting[0])
			began := time.Now()
			shards, err := code(extent, len(extent)/2)
			if err != nil {
				b.Fatal(err)
			}
			took[way] += time.Since(began)
			waiting = append(waiting[1:], shards)
		}
	}
	b.ReportMetric(float64(took[0])/float64(took[1]), "rows/passes")
}
