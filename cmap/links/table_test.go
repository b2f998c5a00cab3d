package links

import (
	"testing"
	"time"

	"github.com/ais/ais"
)

const second = ais.Instant(time.Second)

func TestRowsAreBoundedAndExpire(t *testing.T) {
	m := mapOf(t, 50)
	table := NewTable()
	var row []Link
	for _, n := range m.Nodes()[1:] {
		row = append(row, cut(1, n.ID))
	}
	table.SetRow(0, 1, row)
	table.SetRow(0, 2, []Link{cut(2, 99), {To: 3, Epoch: 0, State: Refused}}) // a stranger, and an earlier incarnation
	if got := len(table.Links(rowLife-1, m)); got != RowMax {
		t.Errorf("%d links, want %d", got, RowMax)
	}
	if got := table.Links(rowLife, m); len(got)+len(table.rows) > 0 {
		t.Errorf("%v and %d rows are left", got, len(table.rows))
	}
}

func TestFailureReportsCountWhenTheyLast(t *testing.T) {
	m := mapOf(t, 2)
	for _, c := range []struct {
		name             string
		every, until, at ais.Instant // seconds
		want             int
	}{
		{"for a moment", 1, 9, 9, 0},
		{"for ten seconds", 1, 10, 10, 1},
		{"and still", 1, 10, 12, 1},
		{"but no more", 1, 10, 13, 0},
		{"now and then", 4, 40, 40, 0},
	} {
		table := NewTable()
		var got []Link
		for now := range c.at + 1 {
			if now <= c.until && now%c.every == 0 {
				table.Waiting(now*second, 1, 2, 1)
			}
			got = table.Links(now*second, m)
		}
		if len(got) != c.want {
			t.Errorf("%s: got %v, want %d links", c.name, got, c.want)
		}
	}
}
