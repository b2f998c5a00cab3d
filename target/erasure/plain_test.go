package erasure

import (
	"math/rand/v2"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/transport"
	"github.com/ais/ais/mountpath/shard"
	"github.com/ais/ais/mountpath/stripe"
)

// An offset of the shards is plain exactly if no data shard has a hidden byte there, because parity would disclose it.
func TestStripeMarks(t *testing.T) {
	random := rand.New(rand.NewPCG(1, 2))
	for width := stripe.Width(1); width <= 4; width++ {
		var m stripeMarks
		var hidden []bool // for each byte of the stripe
		taken := int64(0)
		check := func(size int) {
			plain := make([]bool, size)
			for _, s := range m.take(width, size) {
				for at := s.From; at < s.To; at++ {
					plain[at] = true
				}
			}
			for at := range plain {
				want := width.Offset(0, taken+int64(at)) < int64(len(hidden))
				for i := range int(width) {
					in := width.Offset(i, taken+int64(at))
					want = want && (in >= int64(len(hidden)) || !hidden[in])
				}
				if plain[at] != want {
					t.Fatalf("width %d, offset %d: got plain %v", width, taken+int64(at), plain[at])
				}
			}
			taken += int64(size)
		}
		for range 12 {
			size := 1000 + random.IntN(5*stripe.Block)
			plain := transport.Span{From: 112, To: size - random.IntN(500)}
			if random.IntN(4) == 0 {
				plain = transport.Span{}
			}
			m.add(width, size, plain)
			for at := range size {
				hidden = append(hidden, at < plain.From || at >= plain.To)
			}
			for (taken+stripe.Block)*int64(width) <= int64(len(hidden)) {
				check(stripe.Block)
			}
		}
		check(stripe.Block)
		if len(m.hidden) > 0 {
			t.Errorf("width %d: %d intervals are left", width, len(m.hidden))
		}
	}
}

func TestPlainPartOfARead(t *testing.T) {
	const block, body = stripe.Block, shard.HeaderSize
	set, other := ais.MakeSetID(1<<40, 2, 1), ais.MakeSetID(1<<41, 2, 1)
	striped, _ := stripe.Of(set)
	packed := WithPlain(t.Context(), set.Volume(0), body+100, body+block)
	inStripe := WithPlain(t.Context(), striped, body+100, body+4*block+200)
	for name, c := range map[string]struct {
		got      transport.Span
		from, to int
	}{
		"no mark":                    {plainPart(t.Context(), whole(set.Volume(0))), 0, 0},
		"the shard":                  {plainPart(packed, whole(set.Volume(0))), 100, block},
		"other objects of the set":   {plainPart(packed, whole(set.Volume(1))), 0, 0},
		"their parity":               {plainPart(packed, whole(set.Volume(2))), 0, 0},
		"first shard of the stripe":  {plainPart(inStripe, whole(set.Volume(0))), 100, 2*block + 200},
		"second shard of the stripe": {plainPart(inStripe, whole(set.Volume(1))), 0, 2 * block},
		"parity of the stripe":       {plainPart(inStripe, whole(set.Volume(2))), 100, 2 * block},
		"a later range":              {plainPart(inStripe, span{set.Volume(0), body + 2*block, block}), 0, 200},
		"another set":                {plainPart(inStripe, whole(other.Volume(0))), 0, 0},
	} {
		if c.got != (transport.Span{From: c.from, To: c.to}) {
			t.Errorf("%s: got %v, want %d to %d", name, c.got, c.from, c.to)
		}
	}
}

func whole(v ais.VolumeID) span { return span{v, shard.HeaderSize, 4 * stripe.Block} }
