package claims

import (
	"encoding/hex"
	"reflect"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/ais/ais"
	"github.com/ais/ais/target/replica"
)

func TestClaimGolden(t *testing.T) {
	for _, c := range []struct {
		claim Claim
		bytes string
	}{
		{Claim{}, "010000"},
		{Claim{Current: All, Damage: 300}, "01feff07ac02"},
		{Claim{Current: 0b110, Spans: []Span{{0b110, true, 0, moment(7)}, {0b100, false, moment(9), Forever}}},
			"010600" + "0700888080808020" + "0489808080802000"},
	} {
		if got := hex.EncodeToString([]byte(c.claim.Encode())); got != c.bytes {
			t.Errorf("%+v encodes to %s, want %s", c.claim, got, c.bytes)
		}
		if got := Decode(string(must(hex.DecodeString(c.bytes)))); !reflect.DeepEqual(got, c.claim) {
			t.Errorf("%s decodes to %+v, want %+v", c.bytes, got, c.claim)
		}
	}
}

func TestMalformedClaimClaimsNothing(t *testing.T) {
	for what, text := range map[string]string{
		"empty":            "",
		"unknown format":   "\x02\x06\x00",
		"no fields":        "\x01",
		"truncated number": "\x01\x06\x80",
		"truncated span":   "\x01\x06\x00\x06\x01",
		"overflow":         "\x01\x06\xff\xff\xff\xff\xff\xff\xff\xff\xff\x7f",
	} {
		if got := Decode(text); !reflect.DeepEqual(got, Claim{}) {
			t.Errorf("%s: got %+v, want the zero claim", what, got)
		}
	}
}

func FuzzClaim(f *testing.F) {
	f.Add(Claim{}.Encode())
	f.Add(Claim{All, []Span{{All, true, 0, moment(7)}, {0b100, false, moment(9), Forever}}, 5}.Encode())
	f.Fuzz(func(t *testing.T, text string) {
		c := Decode(text)
		if again := Decode(c.Encode()); !reflect.DeepEqual(again, c) {
			t.Fatalf("%+v comes back as %+v", c, again)
		}
		if (c.Current|c.with().spanned())&^All != 0 {
			t.Fatalf("%+v has an impossible copy count", c)
		}
	})
}

// A claim covers the maps that its spans cover, and its bytes do not depend on the order in which they were added.
func TestClaimIsCanonical(t *testing.T) {
	const last = 8
	span := rapid.Custom(func(t *rapid.T) Span {
		s := Span{Counts: Counts(rapid.IntRange(1, 7).Draw(t, "counts")) << 1, Complete: rapid.Bool().Draw(t, "complete"),
			To: replica.Moment(rapid.IntRange(1, last).Draw(t, "to"))}
		if !s.Complete {
			s.From = replica.Moment(rapid.IntRange(1, last).Draw(t, "from"))
			if s.To == last {
				s.To = Forever
			}
		}
		return s
	})
	rapid.Check(t, func(t *rapid.T) {
		spans := rapid.SliceOfN(span, 0, 6).Draw(t, "spans")
		atOnce, oneByOne := Claim{}.with(spans...), Claim{}
		for _, s := range slices.Backward(spans) {
			oneByOne = oneByOne.with(s)
		}
		if atOnce.Encode() != oneByOne.Encode() {
			t.Fatalf("at once %+v, one by one %+v", atOnce, oneByOne)
		}
		for m := replica.Moment(1); m <= last+1; m++ {
			for _, member := range []Counts{0, All} {
				in := interval{from: m, to: m, member: member}
				if got, want := in.coveredBy(atOnce.Spans), in.coveredBy(spans); got != want {
					t.Fatalf("%+v covers map %d for %b, want %b", atOnce, m, got, want)
				}
			}
		}
	})
}

func TestAbove(t *testing.T) {
	for place := range ais.CopiesMax + 2 {
		for copies := range ais.CopiesMax + 2 {
			if got, want := Above(place).Has(copies), place < copies && copies <= ais.CopiesMax; got != want {
				t.Errorf("Above(%d).Has(%d) = %v, want %v", place, copies, got, want)
			}
		}
	}
}
