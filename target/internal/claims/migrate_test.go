package claims

import (
	"testing"

	"github.com/ais/ais/cmap"
	"github.com/ais/ais/target/replica"
)

func TestMigrate(t *testing.T) {
	tables := newTables()
	touch, settle := change{verb: "touch"}, change{verb: "settle"}
	settled := tables.after(tables.empty, change{verb: "join"}, change{verb: "join", node: 1}, touch, touch, settle) // map 5
	away := tables.after(settled, change{"set", 0, cmap.Down}, touch)                                                // node 1 is down from map 6
	marked := func(version, above uint8) replica.Copy {
		return replica.Copy{Whole: moment(version), Above: above, Since: moment(2)}
	}
	for _, c := range []struct {
		name           string
		under          *cluster
		node, position int
		marked         Marked
		claim, inSync  string
	}{
		{"first disk", settled, 0, 0, Marked{Copy: marked(3, 0)}, "current {123} {123}:all..4 {123}:5..", "{123}"},
		{"first disk of the second replica", settled, 1, 0, Marked{Copy: marked(3, 1)}, "current {123} {1}:3.. {23}:all..4 {23}:5..", "{23}"},
		{"second replica that stands in for the first", away, 1, 0, Marked{Copy: marked(3, 1)}, "current {123} {1}:3.. {23}:all..4 {23}:5..", "{23}"},
		{"second local replica", settled, 0, 1, Marked{Copy: marked(5, 0)}, "current {3} {3}:all..5 {3}:6..", "{3}"},
		{"second disk without a replica", settled, 1, 1, Marked{Copy: marked(5, 0)}, "current {}", "{}"},
		{"second local replica marked before the set changed", away, 0, 1, Marked{Copy: marked(5, 2)}, "current {3}", "{}"},
		{"no mark", settled, 0, 0, Marked{Copy: replica.Copy{Since: moment(5)}}, "current {123} {123}:6..", "{}"},
		{"no mark after a lost disk", settled, 0, 0, Marked{Copy: replica.Copy{Since: moment(2)}, Lost: moment(5)}, "current {123} {123}:6..", "{}"},
		{"disk that has lost nothing ever", settled, 0, 0, Marked{}, "current {123} {123}:all..4 {123}:5..", "{123}"},
		{"new node", tables.after(settled, change{verb: "join", node: 2}), 2, 0, Marked{}, "current {123} {123}:1..", "{}"},
		{"mark in doubt", settled, 0, 0, Marked{Copy: replica.Copy{Whole: moment(5), Doubt: true, Since: moment(5)}}, "current {123} {123}:6..", "{}"},
		{"mark of another generation", settled, 0, 0, Marked{Copy: replica.Copy{Whole: 5, Since: moment(5)}}, "current {123} {123}:6..", "{}"},
		{"restored since the mark", settled, 0, 0, Marked{Copy: marked(3, 0), Restored: moment(4)}, "current {}", "{}"},
		{"marked since the restore", settled, 0, 0, Marked{Copy: marked(5, 0), Restored: moment(4)}, "current {123} {123}:all..5 {123}:6..", "{123}"},
		{"returned without a mark", settled, 0, Unplaced, Marked{Returned: true}, "current {123}", "{}"},
		{"returned with a mark", settled, 0, Unplaced, Marked{Copy: marked(5, 1), Returned: true}, "current {123} {23}:all..5 {23}:6..", "{23}"},
	} {
		f := Facts{Map: c.under.Map, Position: c.under.positions[c.node], Most: sizeMax}
		d := Disk{Readable: true, Position: c.position}
		d.Claim = Migrate(&f, &d, c.marked)
		if claim, inSync := claimText(&d.Claim), countsText(f.inSync(&d)); claim != c.claim || inSync != c.inSync {
			t.Errorf("%s: got %q, in sync for %s; want %q, %s", c.name, claim, inSync, c.claim, c.inSync)
		}
	}
}
