package evidence

import (
	"reflect"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/mountpath/volume/format"
	"github.com/ais/ais/mountpath/volume/internal/facts"
)

func TestWeigh(t *testing.T) {
	const id, size = 5, 9000
	list := func(lsn ais.LSN, ids ...ais.VolumeID) facts.VolumeList {
		return facts.VolumeList{Volumes: ids, LSN: lsn}
	}
	withGap := func(g Gap) *File { return &File{Size: size, Gaps: []Gap{g}} }
	gap := func(to int64, damage bool) Verdict {
		return Verdict{Gaps: []JudgedGap{{From: 5000, To: to, Damage: damage}}}
	}
	file := &File{Size: size}
	noHeader := &File{Size: size, HeaderDamaged: true}
	unsealed := &Row{KeepsItsEnd: true}
	ticked := Tick{Unsealed: true, Bytes: size, LSN: 20}
	longer := Tick{Unsealed: true, Bytes: size + 64}

	for _, c := range []struct {
		name string
		in   Volume
		want Verdict
	}{
		// Existence.
		{"nothing speaks of it", Volume{}, Verdict{Fate: Absent}},
		{"a file outlasts its notice", Volume{File: file, Row: &Row{Unlinking: true}, Gone: true}, Verdict{}},
		{"the index has it", Volume{Row: &Row{Records: 1}}, Verdict{Fate: Missing}},
		{"the index was removing it", Volume{Row: &Row{Unlinking: true}}, Verdict{Fate: Absent}},
		{"the index points into a removed volume", Volume{Row: &Row{Records: 1}, Gone: true}, Verdict{Fate: IndexOutdated}},
		{"it is empty, but went before the index allowed it", Volume{Row: &Row{}, Gone: true}, Verdict{Fate: Missing}},
		{"the list names it", Volume{List: list(10, 4, id, 6)}, Verdict{Fate: Missing}},
		{"a notice overrides the list", Volume{List: list(10, id), Gone: true}, Verdict{Fate: Absent}},
		{"the list names others", Volume{List: list(10, 4, 6)}, Verdict{Fate: Absent}},

		// Existence at the tick.
		{"it vanished with the only list", Volume{Tick: ticked}, Verdict{Fate: Absent, FallsShort: true}},
		{"it vanished with the newest list", Volume{Tick: ticked, List: list(10, 4)}, Verdict{Fate: Absent, FallsShort: true}},
		{"it was removed after the tick", Volume{Tick: ticked, Gone: true}, Verdict{Fate: Absent}},
		{"a later list has replaced its notice", Volume{Tick: ticked, List: list(21, 4)}, Verdict{Fate: Absent}},
		{"a tick without an LSN precedes no list", Volume{Tick: longer, List: list(21, 4)}, Verdict{Fate: Absent, FallsShort: true}},
		{"a list of newer volumes omits it", Volume{Tick: ticked, List: list(10, 6)}, Verdict{Fate: Absent}},
		{"it had only a header", Volume{Tick: Tick{Unsealed: true, Bytes: format.HeaderSize}}, Verdict{Fate: Absent}},
		{"the store misses it by itself", Volume{Tick: ticked, List: list(10, id)}, Verdict{Fate: Missing}},

		// The end of the file.
		{"it reaches both ends", Volume{File: file, Row: &Row{IndexedTo: size}, Limit: size}, Verdict{}},
		{"it ends before the index", Volume{File: file, Row: &Row{IndexedTo: size + 64}}, Verdict{CutFrom: size + 64}},
		{"it ends before its limit", Volume{File: file, Row: &Row{IndexedTo: size}, Limit: size + 64}, Verdict{CutFrom: size + 64}},

		// The end at the tick.
		{"it is as long as at the tick", Volume{File: file, Row: unsealed, Tick: ticked}, Verdict{}},
		{"it is shorter than at the tick", Volume{File: file, Row: unsealed, Tick: longer}, Verdict{FallsShort: true}},
		{"it may have become shorter", Volume{File: file, Row: &Row{}, Tick: longer}, Verdict{}},
		{"this process has made it", Volume{File: &File{}, Row: unsealed, Tick: longer}, Verdict{}},
		{"it is torn where the tick saw no tear",
			Volume{File: file, Row: &Row{KeepsItsEnd: true, Untorn: 5000}, Tick: Tick{Unsealed: true, Bytes: size, Untorn: true}}, Verdict{FallsShort: true}},
		{"it is torn behind the tick",
			Volume{File: file, Row: &Row{KeepsItsEnd: true, Untorn: 5000}, Tick: Tick{Unsealed: true, Bytes: 5000, Untorn: true}}, Verdict{}},
		{"the tear may be older than the tick", Volume{File: file, Row: &Row{KeepsItsEnd: true, Untorn: 5000}, Tick: ticked}, Verdict{}},
		{"its first tear is unknown", Volume{File: file, Row: unsealed, Tick: Tick{Unsealed: true, Bytes: size, Untorn: true}}, Verdict{}},
		{"it is newer than the tick", Volume{File: file, Row: unsealed, Tick: Tick{SealedTo: id - 1}}, Verdict{}},
		{"it was sealed at the tick", Volume{File: file, Row: unsealed, Tick: Tick{SealedTo: id}}, Verdict{NeedsFooter: true}},
		{"it has lost its footer", Volume{File: &File{Size: size, NoFooter: true}, Row: unsealed, Tick: Tick{SealedTo: id}}, Verdict{FallsShort: true}},

		// Gaps.
		{"nothing calls the gap durable", Volume{File: withGap(Gap{From: 5000, To: 6000, DurableTo: 5000})}, gap(6000, false)},
		{"a later record calls it durable", Volume{File: withGap(Gap{From: 5000, To: 6000, DurableTo: 5064})}, gap(6000, true)},
		{"it has a bad sector", Volume{File: withGap(Gap{From: 5000, To: 6000, Unreadable: true})}, gap(6000, true)},
		{"it begins before the limit", Volume{File: withGap(Gap{From: 5000, To: 6000}), Limit: 5500}, gap(5500, true)},
		{"it begins at the limit", Volume{File: withGap(Gap{From: 5000, To: 6000}), Limit: 5000}, gap(6000, false)},

		// Damage.
		{"the index covers the damage", Volume{File: file, Row: &Row{ToldTo: 5064}, Damage: &Damage{From: 5000}}, Verdict{}},
		{"it lies behind the index", Volume{File: file, Row: &Row{ToldTo: 5000}, Damage: &Damage{From: 5000}}, Verdict{HidesKeys: true}},
		{"a loss record may be of older damage", Volume{File: file, Damage: &Damage{From: 5000, LossRecord: true}}, Verdict{HidesKeys: true}},
		{"an earlier recovery has found it",
			Volume{File: file, Row: &Row{ToldTo: size}, Damage: &Damage{From: 5000, Unrecorded: true}}, Verdict{HidesKeys: true}},
		{"the index covers a missing volume", Volume{Row: &Row{ToldTo: size}, Damage: &Damage{}}, Verdict{Fate: Missing}},
		{"the missing volume was open", Volume{Row: &Row{}, Damage: &Damage{}}, Verdict{Fate: Missing, HidesKeys: true}},
		{"the damage is of no known volume", Volume{Damage: &Damage{}}, Verdict{Fate: Absent, HidesKeys: true}},
		{"the index covers a volume without a header", Volume{File: noHeader, Row: &Row{ToldTo: size}, Damage: &Damage{}}, Verdict{}},
		{"it covers only a part of one", Volume{File: noHeader, Row: &Row{ToldTo: 5000}, Damage: &Damage{}}, Verdict{HidesKeys: true}},
		{"the rest is in its loss record", Volume{File: noHeader, Row: &Row{ToldTo: 5000}, Damage: &Damage{LossRecord: true}}, Verdict{}},
	} {
		c.in.ID = id
		if got := Weigh(c.in); !reflect.DeepEqual(got, c.want) {
			t.Errorf("%s: got %+v, want %+v", c.name, got, c.want)
		}
	}
}
