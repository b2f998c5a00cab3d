package room

import (
	"fmt"
	"math"
	"slices"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais"
)

const tb = 1 << 40

// shape reads nodes such as "a:1,4c b:2/1": a zone, and then the TiB of each disk. "c" marks the capacity pool, and
// "2/1" is a disk of 2 TiB with 1 free. Nodes count from 1, and so do the disks of each.
func shape(t *testing.T, text string) (disks []Disk) {
	t.Helper()
	number := func(s string) int64 {
		n, err := strconv.ParseInt(s, 10, 64)
		if err != nil {
			t.Fatal(err)
		}
		return n * tb
	}
	for i, n := range strings.Fields(text) {
		zone, list, zoned := strings.Cut(n, ":")
		if !zoned {
			zone, list = "", n
		}
		for j, d := range strings.Split(list, ",") {
			d, capacity := strings.CutSuffix(d, "c")
			size, free, used := strings.Cut(d, "/")
			if !used {
				free = size
			}
			disks = append(disks, Disk{Node: ais.NodeID(i + 1), Zone: zone, Name: fmt.Sprint("d", j+1), Capacity: capacity, Size: number(size), Free: number(free)})
		}
	}
	return disks
}

func policy(t *testing.T, text string) ais.Policy {
	t.Helper()
	p, err := ais.ParsePolicy(text)
	if err != nil {
		t.Fatal(err)
	}
	return p
}

func TestFit(t *testing.T) {
	for _, c := range []struct {
		shape, policy string
		fits          float64 // TiB, before the overhead
		stored        string
		limit         Limit // checked if much stays unused
	}{
		{"6", "copies=3", 6, "copies=1", Limit{}},
		{"10,4", "copies=3", 4, "copies=2", Limit{1, "d2"}},
		{"3,3,3,3", "copies=3", 4, "copies=3", Limit{}},
		{"4 1 4", "copies=3", 1, "copies=3", Limit{Node: 2}},
		{"4 1 4", "copies=2", 4.5, "copies=2", Limit{}},
		{"3 3", "copies=3", 3, "copies=2", Limit{}},
		{"3,3 3,3", "copies=3", 4, "copies=3", Limit{}},
		{"4 4 4/1 4", "copies=2", 2, "copies=2", Limit{Node: 3}},
		{"a:4 a:4 b:4 b:4 c:2", "copies=3", 2, "copies=3", Limit{Node: 5}},
		{"1,1,1,1,1,1,1,1", "ec=6+2", 6, "ec=6+2", Limit{}},
		{"4,4,1,4", "ec=2+2", 2, "ec=2+2", Limit{1, "d3"}},
		{"3 3 3 3 12", "ec=2+2", 8, "ec=2+2", Limit{Node: 1}},
		{"4 4 4/1 4 4", "ec=2+2", 8.5, "ec=2+2", Limit{}},
		{"2,2 2,2 2,2", "ec=4+2", 8, "ec=4+2", Limit{}},
		{"2,2 2,2 3,1", "ec=4+2", 4, "ec=4+2", Limit{3, "d2"}},
		{"a:4 a:4 a:4 b:1 b:2", "ec=2+2", 2, "ec=2+2", Limit{Node: 4}},
		{"3 3 3", "ec=4+2", 3, "copies=3", Limit{}},
		{"1,1,1 1,1,1", "ec=4+2", 2, "copies=3", Limit{}},
		{"1,1,1 1,1 1", "ec=4+2", 1, "copies=3", Limit{Node: 3}},
		{"1,9c 1,9c 1,9c", "copies=3", 1, "copies=3", Limit{}},
		{"1,9c 1,9c 1,9c", "ec=1+2", 9, "ec=1+2", Limit{}},
		{"1,9c 1,9c 1,9c 1,9c", "ec=4+2", 18, "ec=2+2", Limit{}},
		{"1,9c 1/0,9c 1,9c", "ec=1+2", 0, "ec=1+2", Limit{Node: 2}},
		{"4 4/-1 4", "copies=3", 0, "copies=3", Limit{Node: 2}},
	} {
		t.Run(c.shape+" "+c.policy, func(t *testing.T) {
			disks := shape(t, c.shape)
			e := Fit(disks, policy(t, c.policy))
			if got := float64(e.Bytes) / tb * 100 / payloadPercent; math.Abs(got-c.fits) > c.fits/100 {
				t.Errorf("%.3f TiB fit, want %v", got, c.fits)
			}
			if e.Policy.String() != c.stored {
				t.Errorf("stored as %s, want %s", e.Policy, c.stored)
			}
			if uneven := e.Unused > tb; uneven != (c.limit != Limit{}) || uneven && e.Limit != c.limit {
				t.Errorf("limit %+v with %d bytes unused, want %+v", e.Limit, e.Unused, c.limit)
			}
			slices.Reverse(disks)
			if again := Fit(disks, policy(t, c.policy)); again != e {
				t.Errorf("in another order: %+v, want %+v", again, e)
			}
		})
	}
}

// The figures are what real clusters stored of objects of 16 KiB to 16 MiB, on disks of 1 GiB with a tenth in reserve.
func TestFitIsNearWhatWasMeasured(t *testing.T) {
	for _, c := range []struct {
		nodes, disks int
		policy       string
		percent      float64 // of the raw space
	}{
		{1, 4, "copies=3", 28}, {1, 8, "copies=3", 25}, {4, 2, "copies=3", 27}, {6, 1, "copies=3", 29},
		{1, 4, "ec=2+2", 44}, {1, 8, "ec=6+2", 64.7}, {4, 2, "ec=2+2", 43.9}, {6, 1, "ec=4+2", 57.7},
	} {
		var disks []Disk
		for i := range c.nodes * c.disks {
			disks = append(disks, Disk{Node: ais.NodeID(1 + i%c.nodes), Size: 1 << 30 * 896 / 1000})
		}
		got := 100 * float64(Fit(Empty(disks), policy(t, c.policy)).Bytes) / float64(len(disks)<<30)
		if math.Abs(got-c.percent) > c.percent/10 {
			t.Errorf("%d × %d with %s: %.1f %% fit, and %v %% did", c.nodes, c.disks, c.policy, got, c.percent)
		}
	}
}

func TestFitIsNearAnEvenFillOfSmallDisks(t *testing.T) {
	const size = 256 << 20
	disks := slices.Repeat([]Disk{{Node: 1, Size: size}}, 6)
	got := Fit(Empty(disks), ais.Policy{Copies: 3}).Bytes
	if even := int64(2 * size); got < even*9/10 {
		t.Errorf("%d bytes fit, want at least nine tenths of %d", got, even)
	}
}

func TestFitBeside(t *testing.T) {
	for _, c := range []struct {
		shape, policy, load string
		tib                 int64
		fits, fill          float64
	}{
		{"4 4 4 4", "ec=2+2", "ec=2+2", 2, 5.76, 0.258},
		{"4 4 4 4", "ec=2+2", "copies=3", 4, 1.76, 0.773},
		{"10,4", "copies=3", "copies=3", 5, 0, 1.289},
		{"2,9c 2,9c 2,9c", "ec=1+2", "copies=3", 1, 8.73, 0.515}, // the pools are apart
		{"2,9c 2,9c 2,9c", "ec=1+2", "copies=3", 3, 0, 1.546},    // but a full main pool stops all
	} {
		e, fill := FitBeside(shape(t, c.shape), policy(t, c.policy), []Load{{policy(t, c.load), c.tib * tb}})
		if got := float64(e.Bytes) / tb; math.Abs(got-c.fits) > 0.01 || math.Abs(fill-c.fill) > 0.001 {
			t.Errorf("%+v: %.3f TiB fit, and the fill is %.3f", c, got, fill)
		}
	}
}

func TestNothingFitsWithoutDisks(t *testing.T) {
	if e := Fit(nil, ais.Policy{Copies: 3}); e != (Estimate{}) {
		t.Errorf("got %+v", e)
	}
}
