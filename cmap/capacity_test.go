package cmap

import (
	"encoding/json"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
)

// sized returns a map of targets with weights in whole GiB, and the map after they have told their capacities.
func sized(t *testing.T, zones int, capacitiesMiB ...uint32) (before, after *Map) {
	t.Helper()
	before = New(1)
	var err error
	for i, c := range capacitiesMiB {
		n := Node{ID: ais.NodeID(i + 1), Roles: ais.RoleTarget, Zone: fmt.Sprint("zone", i%zones), Weight: max(1, c>>10), Epoch: 1, Seat: ais.SeatID(i + 1)}
		if before, err = before.Join(n); err != nil {
			t.Fatal(err)
		}
	}
	if after, err = before.Settle(before.Version()); err != nil {
		t.Fatal(err)
	}
	for i, c := range capacitiesMiB {
		if after.Exact() || after.chain.now().ranking != before.chain.now().ranking {
			t.Fatalf("placement has changed with %d of %d capacities", i, len(capacitiesMiB))
		}
		if after, err = after.SetCapacity(ais.NodeID(i+1), c); err != nil {
			t.Fatal(err)
		}
	}
	return before, after
}

// usable returns the part of the best possible placement's data that fits before the first target is full.
func usable(m *Map, copies int, capacitiesMiB []uint32) float64 {
	p := m.chain.now()
	ideal := slices.Clone(p.members)
	for i := range ideal {
		ideal[i].Weight = capacitiesMiB[i]
	}
	var best, fullest float64
	loads := p.ranking.loads(copies)
	for i, fair := range fairShares(ideal, newZoning(ideal), copies) {
		best, fullest = max(best, float64(fair)/shareUnit/float64(capacitiesMiB[i])), max(fullest, float64(loads[i])/float64(capacitiesMiB[i]))
	}
	return best / fullest
}

func TestUnequalTargetsFillEvenly(t *testing.T) {
	const tiB = 1 << 20
	for _, c := range []struct {
		zones      int
		capacities []uint32
	}{
		{1, []uint32{100, 200, 300}},
		{1, []uint32{1900, 2100, 3900, 3000}},
		{1, []uint32{tiB, tiB, 2 * tiB}},
		{1, []uint32{tiB, tiB, 8 * tiB}},
		{1, []uint32{tiB, tiB, 2 * tiB, 2 * tiB}},
		{1, []uint32{tiB, 2 * tiB, 3 * tiB, 4 * tiB, 5 * tiB}},
		{3, []uint32{100, 300, 200, 200, 300, 100}},
	} {
		before, m := sized(t, c.zones, c.capacities...)
		for copies := 1; copies <= 3; copies++ {
			got := usable(m, copies, c.capacities)
			t.Logf("%v, %d copies: %.1f %% usable, by weights alone %.1f %%", c.capacities, copies, 100*got, 100*usable(before, copies, c.capacities))
			if got < 0.92 {
				t.Errorf("%v, %d copies: %.1f %% usable, want 92 %%", c.capacities, copies, 100*got)
			}
		}
		for slot := range ais.Slots {
			ranks, zones := m.Ranks(ais.Slot(slot)), map[int]bool{}
			for _, id := range ranks[:c.zones] {
				zones[int(id-1)%c.zones] = true
			}
			if slices.Sort(ranks); len(slices.Compact(ranks)) != len(c.capacities) || len(zones) != c.zones {
				t.Fatalf("%v: slot %d has the ranks %v, want each target once and each zone among the first", c.capacities, slot, m.Ranks(ais.Slot(slot)))
			}
		}
	}
}

func TestCapacitiesMoveNothingInAnEvenCluster(t *testing.T) {
	for _, capacities := range [][]uint32{{120, 120, 120}, {950000, 951000, 949000, 950500}, {1 << 22, 1 << 22, 1 << 22, 1 << 22, 1 << 23, 1 << 23, 1 << 22, 1 << 23}} {
		if _, m := sized(t, 1, capacities...); !m.Exact() || m.Moved(3) != 0 {
			t.Errorf("%v: exact %t, slots moved under map %d; want exact, and no move", capacities, m.Exact(), m.Moved(3))
		}
	}
}

// All releases must compute the same ranks.
func TestExactRanksGolden(t *testing.T) {
	_, m := sized(t, 1, 100, 100, 300, 500)
	sum := crc32.NewIEEE()
	for slot := range ais.Slots {
		_, _ = fmt.Fprint(sum, m.Ranks(ais.Slot(slot)))
	}
	if got, want := sum.Sum32(), uint32(0xe53feed5); got != want {
		t.Errorf("the ranks have the checksum %#x, want %#x", got, want)
	}
}

func TestCapacitiesInJSON(t *testing.T) {
	before, m := sized(t, 1, 100, 200, 300)
	for _, c := range []struct{ written, placesLike *Map }{{m, m}, {m.WithoutCapacities(), before}} {
		b, err := json.Marshal(c.written)
		if err != nil {
			t.Fatal(err)
		}
		var read Map
		if err := json.Unmarshal(b, &read); err != nil {
			t.Fatalf("read %s: %v", b, err)
		}
		if read.Version() != m.Version() || !slices.Equal(read.chain.now().members, c.placesLike.chain.now().members) {
			t.Errorf("read back the members %v of version %d from %s", read.chain.now().members, read.Version(), b)
		}
		if got := strings.Contains(string(b), "capacity") || strings.Contains(string(b), "exact"); got != (c.written == m) {
			t.Errorf("new fields: %t, in %s", got, b)
		}
	}
}
