package space

import "testing"

func TestOnlyARepairThatFitsUsesTheHeadroom(t *testing.T) {
	m := newDisk()
	occupy(t, m, "/data", 54*mib) // clients have the headroom left, which is 2 MiB
	a := newAccount(t, new(Accounts), m)
	a.SetRepairing(true)
	for _, c := range []struct {
		rest, record int64
		want         Priority
	}{{0, 1, Restore}, {mib, mib, Client}, {mib, 2 * mib, Restore}, {2 * mib, 1, Restore}} {
		a.SetRest(c.rest)
		if got := a.ForReplica(c.record); got != c.want {
			t.Errorf("%d bytes of an estimated %d: got priority %d, want %d", c.record, c.rest, got, c.want)
		}
	}
}
