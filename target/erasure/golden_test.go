package erasure

import (
	"encoding/hex"
	"flag"
	"fmt"
	"os"
	"reflect"
	"strings"
	"testing"

	"github.com/ais/ais"
)

var update = flag.Bool("update", false, "write the golden files anew; only ever together with a new version of what they hold")

func golden(t *testing.T, name, got string) {
	t.Helper()
	name = "testdata/" + name + ".golden"
	if *update {
		if err := os.WriteFile(name, []byte(got), 0o666); err != nil {
			t.Fatal(err)
		}
	}
	want, err := os.ReadFile(name)
	if err != nil {
		t.Fatal(err)
	}
	if got != string(want) {
		t.Errorf("%s: got\n%s\nwant\n%s", name, got, want)
	}
}

// TestParity: what is on disk must be computed in the same way for ever.
func TestParity(t *testing.T) {
	s := New(Options{})
	var all strings.Builder
	for _, shape := range [][2]int{{1, 1}, {2, 1}, {4, 2}, {10, 4}, {17, 15}} {
		k, m := shape[0], shape[1]
		code, err := s.code(k, m)
		if err != nil {
			t.Fatal(err)
		}
		shards := make([][]byte, k+m)
		for i := range shards {
			shards[i] = make([]byte, 16)
			for j := range 16 {
				shards[i][j] = byte(i*31 + j*7 + 1)
			}
		}
		if err := code.Encode(shards); err != nil {
			t.Fatal(err)
		}
		fmt.Fprintf(&all, "%d+%d\n", k, m)
		for _, parity := range shards[k:] {
			fmt.Fprintf(&all, "%x\n", parity)
		}
	}
	golden(t, "parity", all.String())
}

// TestParityIsAPolynomial holds the code to the rule in docs/internals/disk-format.md, which needs no library: at each offset the byte of shard i is
// P(i), P being the polynomial of degree below k through the bytes of the data shards.
func TestParityIsAPolynomial(t *testing.T) {
	times := func(a, b byte) (p byte) {
		for ; b > 0; b >>= 1 {
			if b&1 != 0 {
				p ^= a
			}
			carry := a >> 7
			a = a<<1 ^ carry*0x1d
		}
		return p
	}
	over := func(a, b byte) byte { // b^254 is 1/b
		for range 254 {
			a = times(a, b)
		}
		return a
	}
	for _, shape := range [][2]int{{1, 1}, {4, 2}, {17, 15}} {
		k, m := shape[0], shape[1]
		shards := make([][]byte, k+m)
		for i := range shards {
			shards[i] = []byte{byte(i*i + 3)}
		}
		code, err := New(Options{}).code(k, m)
		if err != nil {
			t.Fatal(err)
		}
		if err := code.Encode(shards); err != nil {
			t.Fatal(err)
		}
		for x := range k + m {
			var value byte
			for i := range k { // Lagrange
				term := shards[i][0]
				for j := range k {
					if j != i {
						term = over(times(term, byte(x^j)), byte(i^j))
					}
				}
				value ^= term
			}
			if value != shards[x][0] {
				t.Errorf("%d+%d: shard %d is %02x, the polynomial gives %02x", k, m, x, shards[x][0], value)
			}
		}
	}
}

func TestWire(t *testing.T) {
	set := ais.MakeSetID(0x123456789abc, 4, 2)
	sp := span{set.Volume(5), 4096 + 77, 100}
	o := order{set.Volume(1), 1 << 30, forMoving}
	q := question{7, []ais.SetID{set, ais.MakeSetID(1, 1, 1)}}
	h := []had{{0b100011, 0b000011, 0b001000}, {}}
	golden(t, "wire", fmt.Sprintf("span\n%sorder\n%squestion\n%shad\n%s", hex.Dump(sp.append(nil)), hex.Dump(o.append(nil)), hex.Dump(q.append(nil)), hex.Dump(appendHad(nil, h))))
	check := func(got any, err error, want any) {
		t.Helper()
		if err != nil || !reflect.DeepEqual(got, want) {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	gotSpan, err := readSpan(sp.append(nil))
	check(gotSpan, err, sp)
	gotOrder, err := readOrder(o.append(nil))
	check(gotOrder, err, o)
	gotQuestion, err := readQuestion(q.append(nil))
	check(gotQuestion, err, q)
	gotHad, err := readHad(appendHad(nil, h), 2)
	check(gotHad, err, h)
}

func FuzzMessages(f *testing.F) {
	set := ais.MakeSetID(7, 4, 2)
	f.Add(span{set.Volume(5), 4096, 100}.append(nil))
	f.Add(order{set.Volume(1), 4096, forRepair}.append(nil))
	f.Add(question{7, []ais.SetID{set}}.append(nil))
	f.Fuzz(func(t *testing.T, b []byte) {
		if q, err := readSpan(b); err == nil && string(q.append(nil)) != string(b) {
			t.Errorf("span %+v is not what it was read from", q)
		}
		if o, err := readOrder(b); err == nil && string(o.append(nil)) != string(b) {
			t.Errorf("order %+v is not what it was read from", o)
		}
		if q, err := readQuestion(b); err == nil && string(q.append(nil)) != string(b) {
			t.Errorf("question %+v is not what it was read from", q)
		}
	})
}
