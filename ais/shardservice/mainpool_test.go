package shardservice

import "testing"

func TestACrowdedMainDiskCountsWithItsShare(t *testing.T) {
	for name, c := range map[string]struct {
		room    int64
		percent int
		want    bool
	}{
		"it has given up all slots":  {room: 0, percent: 0},
		"its few slots have room":    {room: 150, percent: 20},
		"its few slots have no room": {room: 40, percent: 20, want: true},
		"it has its usual share":     {room: 150, percent: 100, want: true},
	} {
		var pool mainPool
		pool.add(900, 1000, 100)
		pool.add(c.room, 1000, c.percent)
		if pool.short() != c.want || pool.fillsWith(0) != c.want {
			t.Errorf("%s: short is %t and fills is %t, want %t", name, pool.short(), pool.fillsWith(0), c.want)
		}
	}
}
