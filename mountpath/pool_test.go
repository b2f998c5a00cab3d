package mountpath

import (
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// pooledOptions are those of a main disk and two capacity disks.
func pooledOptions(m *disk.Mem) Options {
	o := options(m, "/ssd", "/hdd1", "/hdd2")
	o.Capacity = o.Paths[1:]
	return o
}

func wantSlotsOn(t *testing.T, s *Set, dirs ...string) {
	t.Helper()
	var got []string
	for _, id := range slices.Compact(slices.Sorted(slices.Values(homes(s)))) {
		got = append(got, s.Arrangement().Path(id).Dir)
	}
	if !slices.Equal(got, dirs) {
		t.Errorf("slots are on %v, want %v", got, dirs)
	}
}

func moveAll(t *testing.T, s *Set) {
	t.Helper()
	must(t, s.Moved(t.Context(), s.Arrangement(), s.Arrangement().Astray()))
}

// Releases up to 0.3.0 refuse a format above 5, so none of them takes a capacity disk for a main one.
func TestOnlyACapacityDiskNeedsFormat6(t *testing.T) {
	m := newDisk(t)
	s := mustOpen(t, options(m, "/d1", "/d2"))
	for _, pool := range []Pool{Capacity, Main} {
		must(t, s.SetPool(t.Context(), s.Paths()[1].ID, pool))
		for _, name := range []string{"/d1/.ais/identity", "/d2/.ais/identity", "/node/target.json"} {
			file, err := m.ReadFile(name)
			must(t, err)
			for _, text := range []string{`"format": 6`, `"pool"`, `"pool": "capacity"`} {
				if strings.Contains(string(file), text) != (pool == Capacity) {
					t.Errorf("with /d2 in the %s pool, %s is wrong about %s:\n%s", pool, name, text, file)
				}
			}
		}
	}
}

func TestAChangeOfPoolOutlastsARestart(t *testing.T) {
	o := pooledOptions(newDisk(t))
	s := mustOpen(t, o)
	wantSlotsOn(t, s, "/ssd")
	ssd := s.Paths()[0].ID
	wantKind(t, s.SetPool(t.Context(), ssd, Capacity), ais.Precondition, "last mountpath of the main pool")

	must(t, s.SetPool(t.Context(), s.Paths()[1].ID, Main))
	must(t, s.SetPool(t.Context(), ssd, Capacity))
	must(t, s.Close())
	s = mustOpen(t, o) // which lists both for their old pools
	wantSlotsOn(t, s, "/ssd")
	moveAll(t, s)
	wantSlotsOn(t, s, "/hdd1")
}

func TestCapacityDisksStandInForTheLastMainDisk(t *testing.T) {
	s := mustOpen(t, pooledOptions(newDisk(t)))
	_, err := s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{s.Paths()[0].ID: nil}, 1, true)
	must(t, err)
	wantSlotsOn(t, s, "/hdd1", "/hdd2")

	_, err = s.AttachTo(t.Context(), "/ssd2", Main)
	must(t, err)
	wantSlotsOn(t, s, "/hdd1", "/hdd2")
	moveAll(t, s)
	wantSlotsOn(t, s, "/ssd2")
}

func TestTheMainPoolStaysClosedWhileACapacityDiskIsLost(t *testing.T) {
	s := mustOpen(t, options(newDisk(t), "/ssd"))
	closed := func() bool { return s.Arrangement().ClosedToShards(s.Paths()[0]) }
	hdd, err := s.AttachTo(t.Context(), "/hdd", Capacity)
	must(t, err)
	if len(s.Arrangement().Earlier) > 0 || !closed() {
		t.Error("a new capacity disk must take the shards, and move no slot")
	}
	_, err = s.Lose(t.Context(), map[ais.MountpathID]*ais.SlotSet{hdd.ID: nil}, 1, true)
	must(t, err)
	if !closed() {
		t.Error("the shards of a lost capacity disk would be rebuilt in the main pool")
	}
	must(t, s.Forget(t.Context(), hdd.ID))
	if closed() {
		t.Error("a target without capacity disks takes no shards")
	}
}
