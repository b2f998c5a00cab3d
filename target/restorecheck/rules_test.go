package restorecheck

import (
	"errors"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/disk"
)

func stampAt(version, counter uint64) ais.Stamp { return ais.MakeStamp(0, version, 1, counter) }

func claimOf(witness ...bool) claim {
	c := claim{witness: witness}
	for i := range witness {
		c.sets = append(c.sets, cmap.Group{Version: ais.MapVersion(10 * (i + 1))})
	}
	return c
}

func TestCovers(t *testing.T) {
	unsettled := claimOf(true)
	unsettled.sets[0].Version = 0
	for name, x := range map[string]struct {
		claim
		stamped   uint64
		committed ais.MapVersion
		want      bool
	}{
		"before the history":        {claimOf(true, false), 3, 5, true},
		"before it, not in sync":    {claimOf(false, true), 3, 5, false},
		"committed before it left":  {claimOf(true, false), 15, 19, true},
		"committed after it left":   {claimOf(true, false, true), 15, 30, false},
		"stamped after it returned": {claimOf(true, false, true), 30, 30, true},
		"nothing has settled":       {unsettled, 3, 5, false},
	} {
		if got := x.covers(stampAt(x.stamped, 1), x.committed); got != x.want {
			t.Errorf("%s: got %v, want %v", name, got, x.want)
		}
	}
}

func TestMustHold(t *testing.T) {
	at, confirmed := position{Watermark: stampAt(10, 2)}, confirmation{Stamp: stampAt(10, 4), Map: 10}
	for counter, want := range []bool{false, false, false, true, true, false} {
		if got := claimOf(true).mustHold(record{Stamp: stampAt(10, uint64(counter))}, gap{at, confirmed}); got != want {
			t.Errorf("record %d: got %v, want %v", counter, got, want)
		}
	}
	away := claimOf(false)
	if away.trimmed = true; away.mustHold(record{Stamp: stampAt(10, 3)}, gap{at, confirmed}) {
		t.Error("a replica must hold a record that it does not claim")
	}
}

func TestLacks(t *testing.T) {
	object, upload, part := recordKey{Name: "k"}, recordKey{Name: "k", Upload: ais.WriteID{1}}, recordKey{Name: "k", Upload: ais.WriteID{1}, Part: 1}
	live := func(k recordKey, n uint64) record { return record{k, stampAt(1, n), false} }
	gone := func(k recordKey, n uint64) record { return record{k, stampAt(1, n), true} }
	for name, x := range map[string]struct {
		mine   []record
		theirs record
		want   bool
	}{
		"missing":                 {nil, live(object, 2), true},
		"older":                   {[]record{live(object, 1)}, live(object, 2), true},
		"equal":                   {[]record{live(object, 2)}, live(object, 2), false},
		"deleted since":           {[]record{gone(object, 3)}, live(object, 2), false},
		"not deleted":             {[]record{live(object, 1)}, gone(object, 2), true},
		"purged":                  {nil, gone(object, 2), false},
		"part of an open upload":  {[]record{live(upload, 1)}, live(part, 2), true},
		"part of a closed upload": {[]record{gone(upload, 3)}, live(part, 2), false},
	} {
		if got := lacks(x.mine, x.theirs); got != x.want {
			t.Errorf("%s: got %v, want %v", name, got, x.want)
		}
	}
}

func TestMissedDelete(t *testing.T) {
	type facts struct {
		claim
		mine      record
		at        position
		confirmed confirmation
		peer      ais.Stamp
	}
	for name, x := range map[string]struct {
		edit func(*facts)
		want bool
	}{
		"committed on both":            {func(*facts) {}, true},
		"perhaps never acknowledged":   {func(f *facts) { f.at.Watermark = stampAt(1, 1) }, false},
		"above the watermark, in sync": {func(f *facts) { f.at.Watermark, f.inSync = stampAt(1, 1), true }, true},
		"the peer is behind":           {func(f *facts) { f.peer = stampAt(1, 1) }, false},
		"this replica is not behind":   {func(f *facts) { f.at.Frontier = f.confirmed.Stamp }, false},
		"to be dropped anyway":         {func(f *facts) { f.witness[0] = false }, false},
		"a tombstone":                  {func(f *facts) { f.mine.Deleted = true }, false},
	} {
		f := facts{claimOf(true), record{Stamp: stampAt(1, 2)}, position{Watermark: stampAt(1, 2), Frontier: stampAt(1, 2)}, confirmation{Stamp: stampAt(1, 3)}, stampAt(1, 3)}
		if x.edit(&f); f.missedDelete(f.mine, gap{f.at, f.confirmed}, f.peer) != x.want {
			t.Errorf("%s: got %v", name, !x.want)
		}
	}
}

func TestJudge(t *testing.T) {
	start := Start{Generation: 1, Epoch: 5, Seat: 7, Logged: 100}
	for name, x := range map[string]struct {
		peer Recollection
		want error
	}{
		"the previous incarnation":    {Recollection{Generation: 1, Epoch: 4}, nil},
		"this incarnation":            {Recollection{Generation: 1, Epoch: 5}, Error{Used: 5}},
		"an earlier generation":       {Recollection{Epoch: 9}, nil},
		"entries of other voters":     {Recollection{Generation: 1, Index: 101, Voters: []ais.SeatID{7, 8, 9}}, nil},
		"entries of the only voter":   {Recollection{Generation: 1, Epoch: 4, Index: 101, Voters: []ais.SeatID{7}}, Error{Used: 4}},
		"the only voter's last entry": {Recollection{Generation: 1, Index: 100, Voters: []ais.SeatID{7}}, nil},
	} {
		if got := start.Judge([]Recollection{x.peer}); !errors.Is(got, x.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, x.want)
		}
	}
}

func TestJudgeAFormerSoleVoter(t *testing.T) {
	start := Start{Generation: 1, Epoch: 5, Seat: 7, SoleVoter: true, Logged: 100}
	for name, x := range map[string]struct {
		peer Recollection
		want error
	}{
		"voters were added since":     {Recollection{Generation: 1, Seat: 7, Index: 101, Voters: []ais.SeatID{7, 8, 9}}, Error{}},
		"its vote went to another":    {Recollection{Generation: 1, Seat: 7, Index: 101, Voters: []ais.SeatID{8}}, Error{}},
		"its last entry":              {Recollection{Generation: 1, Seat: 7, Index: 100, Voters: []ais.SeatID{7, 8, 9}}, nil},
		"force-new on the peer":       {Recollection{Generation: 2, Seat: 7, Index: 101, Voters: []ais.SeatID{8}}, nil},
		"force-new on both the nodes": {Recollection{Generation: 1, Seat: 6, Index: 101, Voters: []ais.SeatID{8}}, nil},
	} {
		if got := start.Judge([]Recollection{x.peer}); !errors.Is(got, x.want) {
			t.Errorf("%s: got %#v, want %#v", name, got, x.want)
		}
	}
}

func TestSuperseded(t *testing.T) {
	m, err := cmap.New(1).Join(cmap.Node{ID: 1, Roles: ais.RoleTarget, Weight: 1, Epoch: 5, Seat: 1})
	if err != nil {
		t.Fatal(err)
	}
	if now, earlier := Superseded(m, 1, 5), Superseded(m, 1, 4); now != nil || !errors.Is(earlier, Error{Used: 5}) {
		t.Errorf("got %#v for the map's incarnation and %#v for an earlier one", now, earlier)
	}
}

func TestFindingIsKeptUntilForgotten(t *testing.T) {
	files := disk.NewMem(disk.Options{})
	if err := (Error{Used: 5}).Save(files, "/"); err != nil {
		t.Fatal(err)
	}
	if used, found, err := Saved(files, "/"); used != 5 || !found || err != nil {
		t.Errorf("got %d, %v, %v, want 5", used, found, err)
	}
	if err := files.WriteFileSync("/"+findingBase, []byte{0}); err != nil {
		t.Fatal(err)
	}
	if _, found, err := Saved(files, "/"); !found || err != nil {
		t.Errorf("a damaged file: got %v, %v, want a finding", found, err)
	}
	if err := Forget(files, "/"); err != nil {
		t.Fatal(err)
	}
	if _, found, err := Saved(files, "/"); found || err != nil {
		t.Errorf("after Forget: got %v, %v", found, err)
	}
}
