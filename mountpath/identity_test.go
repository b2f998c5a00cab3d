//go:build !miniature

package mountpath

import (
	"bytes"
	"os"
	"path/filepath"
	"reflect"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func goldenIdentity() identity {
	return identity{
		Cluster: 0xc1, Target: 0xfedcba9876543210, Mountpath: 2, Epoch: 7,
		Mountpaths: []memberRecord{{ID: 1, Weight: 931, Path: "/mnt/a&b"}, {ID: 2, Weight: 1, Path: "/mnt/é"}},
	}
}

// The bytes on disk of format 1: they must be read for ever.
const goldenFile = `{
  "format": 1,
  "cluster": "00000000000000c1",
  "target": "fedcba9876543210",
  "mountpath": "0000000000000002",
  "epoch": 7,
  "mountpaths": [
    {
      "id": "0000000000000001",
      "weight": 931,
      "path": "/mnt/a&b"
    },
    {
      "id": "0000000000000002",
      "weight": 1,
      "path": "/mnt/é"
    }
  ],
  "crc32c": "9af56619"
}
`

// goldenChanged says everything that format 2 can.
func goldenChanged() identity {
	id := goldenIdentity()
	id.Revision = 12
	id.Mountpaths = append(id.Mountpaths,
		memberRecord{ID: 3, Weight: 1, Path: "/mnt/c", State: Detaching},
		memberRecord{ID: 4, Weight: 1, Path: "/mnt/d", State: Lost, Held: []byte{1, 2, 3, 4}, Since: 77},
		memberRecord{ID: 5, Weight: 1, Path: "/mnt/e", State: Disabled},
		memberRecord{ID: 6, Weight: 1, Path: "/mnt/f", State: Joining})
	id.Earlier = []earlierRecord{{Mountpaths: []ais.MountpathID{1, 3}, Slots: []byte{0, 0x80, 0x80, 0x04}}}
	id.Detached = []string{"/mnt/g"}
	return id
}

// The bytes on disk of format 2: for ever, too.
const goldenFile2 = `{
  "format": 2,
  "cluster": "00000000000000c1",
  "target": "fedcba9876543210",
  "mountpath": "0000000000000002",
  "epoch": 7,
  "revision": 12,
  "mountpaths": [
    {
      "id": "0000000000000001",
      "weight": 931,
      "path": "/mnt/a&b"
    },
    {
      "id": "0000000000000002",
      "weight": 1,
      "path": "/mnt/é"
    },
    {
      "id": "0000000000000003",
      "weight": 1,
      "path": "/mnt/c",
      "state": "detaching"
    },
    {
      "id": "0000000000000004",
      "weight": 1,
      "path": "/mnt/d",
      "state": "lost",
      "held": "AQIDBA==",
      "since": 77
    },
    {
      "id": "0000000000000005",
      "weight": 1,
      "path": "/mnt/e",
      "state": "disabled"
    },
    {
      "id": "0000000000000006",
      "weight": 1,
      "path": "/mnt/f",
      "state": "joining"
    }
  ],
  "earlier": [
    {
      "mountpaths": [
        "0000000000000001",
        "0000000000000003"
      ],
      "slots": "AICABA=="
    }
  ],
  "detached": [
    "/mnt/g"
  ],
  "crc32c": "472985bd"
}
`

func TestIdentityGolden(t *testing.T) {
	for name, want := range map[string]struct {
		id   identity
		file string
	}{"1": {goldenIdentity(), goldenFile}, "2": {goldenChanged(), goldenFile2}} {
		got, err := want.id.encode()
		if err != nil {
			t.Fatal(err)
		}
		if string(got) != want.file {
			t.Errorf("identity file of format %s: got\n%s\nwant\n%s", name, got, want.file)
		}
	}
	changed, err := decodeIdentity([]byte(goldenFile2))
	if err != nil {
		t.Fatalf("read the golden file of format 2: %v", err)
	}
	if want := goldenChanged(); changed.Revision != 12 || !reflect.DeepEqual(changed.Mountpaths, want.Mountpaths) ||
		!reflect.DeepEqual(changed.Earlier, want.Earlier) || !slices.Equal(changed.Detached, want.Detached) {
		t.Errorf("read the golden file of format 2: got %+v", changed)
	}
	id, err := decodeIdentity([]byte(goldenFile))
	if err != nil {
		t.Fatalf("read the golden file: %v", err)
	}
	if id.Epoch != 7 || id.Target != 0xfedcba9876543210 || id.member(2).Path != "/mnt/é" || id.member(3) != nil {
		t.Errorf("read the golden file: got %+v", id)
	}
}

func TestIdentityRefusesEveryChangedBit(t *testing.T) {
	for _, file := range []string{goldenFile, goldenFile2} {
		for i := range len(file) {
			for bit := range 8 {
				b := []byte(file)
				b[i] ^= 1 << bit
				if id, err := decodeIdentity(b); err == nil {
					t.Errorf("bit %d of byte %d flipped: got %+v, want it refused", bit, i, id)
				}
			}
			if _, err := decodeIdentity([]byte(file[:i])); err == nil {
				t.Errorf("cut to %d bytes: accepted", i)
			}
		}
	}
}

func TestIdentityRefusesWhatCannotBe(t *testing.T) {
	for name, change := range map[string]func(*identity){
		"no cluster":         func(id *identity) { id.Cluster = 0 },
		"no target":          func(id *identity) { id.Target = 0 },
		"epoch too large":    func(id *identity) { id.Epoch = ais.EpochMax + 1 },
		"not of its set":     func(id *identity) { id.Mountpath = 9 },
		"member twice":       func(id *identity) { id.Mountpaths[1].ID = 1; id.Mountpath = 1 },
		"weight 0":           func(id *identity) { id.Mountpaths[0].Weight = 0 },
		"forming, on a disk": func(id *identity) { id.Forming = true },
		"no such state":      func(id *identity) { id.Mountpaths[0].State = states },
		"held what is none":  func(id *identity) { id.Mountpaths[3].Held = []byte{1} },
		"held nothing since": func(id *identity) { id.Mountpaths[0].Since = 1 },
		"slots on a lost":    func(id *identity) { id.Earlier[0].Mountpaths[0] = 4 },
		"slots on one twice": func(id *identity) { id.Earlier[0].Mountpaths[0] = 3 },
		"slots by nobody":    func(id *identity) { id.Earlier[0].Mountpaths = nil },
		"a layout of none":   func(id *identity) { id.Earlier[0].Slots = nil },
		"a slot by two": func(id *identity) {
			id.Earlier = append(id.Earlier, earlierRecord{Mountpaths: []ais.MountpathID{1}, Slots: []byte{0, 1}})
		},
		"too many members": func(id *identity) {
			for i := range membersMax {
				id.Mountpaths = append(id.Mountpaths, memberRecord{ID: ais.MountpathID(100 + i), Weight: 1})
			}
		},
	} {
		id := goldenChanged()
		if name == "forming, on a disk" || name == "member twice" {
			id = goldenIdentity()
		}
		change(&id)
		if b, err := id.encode(); !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("%s: encoded to %q, %v, want kind Corrupt", name, b, err)
		}
	}
	newer := strings.Replace(goldenFile, `"format": 1`, `"format": 7`, 1)
	if _, err := decodeIdentity([]byte(newer)); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), "newer ais") {
		t.Errorf("format 7: got %v, want kind Invalid and a word about a newer ais", err)
	}
}

func FuzzDecodeIdentity(f *testing.F) {
	f.Add([]byte(goldenFile))
	f.Add([]byte(goldenFile2))
	f.Add([]byte(strings.Replace(goldenFile2, "AICABA==", "", 1)))
	f.Add([]byte(strings.Replace(goldenFile2, "detaching", "lost", 1)))
	f.Add([]byte(`{"format":1}`))
	f.Add([]byte(strings.Replace(goldenFile, "7", "8", 1)))
	f.Fuzz(func(t *testing.T, b []byte) {
		id, err := decodeIdentity(b)
		if err != nil {
			return
		}
		again, err := id.encode()
		if err != nil || !bytes.Equal(again, b) {
			t.Errorf("accepted %q, which encodes as %q (%v)", b, again, err)
		}
	})
}

// The bytes on disk of formats 4 and 5.
func TestGoldenPins(t *testing.T) {
	id := identity{Cluster: 1, Target: 2, Epoch: 3, Mountpaths: []memberRecord{{ID: 4, Weight: 1, Path: "/a", Returning: true}, {ID: 5, Weight: 1, Path: "/b"}}}
	four, err := id.encode()
	must(t, err)
	id.Mountpaths[0].Returning = false
	id.pin(Pinning{1: {4}})
	id.moved(allSlots())
	id.pin(Pinning{1: {5, 4}})
	five, err := id.encode()
	must(t, err)
	for name, got := range map[string][]byte{"format4.json": four, "format5.json": five} {
		want, err := os.ReadFile(filepath.Join("testdata", name))
		must(t, err)
		if _, err := decodeIdentity(want); err != nil || string(got) != string(want) {
			t.Errorf("%s: read: %v; written:\n%s\nwant\n%s", name, err, got, want)
		}
	}
	slot := id.Pins[0].Slots
	for name, bad := range map[string][]pinRecord{
		"unknown mountpath": {{9, 0, slot}},
		"no slots":          {{4, 0, nil}},
		"position":          {{4, ais.CopiesMax, slot}},
		"two firsts":        {{4, 0, slot}, {5, 0, slot}},
		"two positions":     {{4, 0, slot}, {4, 1, slot}},
	} {
		id.Pins = bad
		if _, err := id.encode(); !ais.IsKind(err, ais.Corrupt) {
			t.Errorf("%s: got %v, want kind Corrupt", name, err)
		}
	}
}
