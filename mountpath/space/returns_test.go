package space

import (
	"fmt"
	"testing"
	"testing/synctest"
	"time"
)

func TestCopyingGoesOnWhileSpaceComesBack(t *testing.T) {
	m := newDisk()
	a := newAccount(t, new(Accounts), m)
	occupy(t, m, "/other", 50*mib)
	for i := range 40 {
		occupy(t, m, "/volume", mib)
		a.Expect(mib)
		must(t, m.Remove("/volume"))
		occupy(t, m, fmt.Sprint("/write", i), mib/4) // which hides a part of the rise
		must(t, a.Refresh())
		if !a.BeginCopy() {
			t.Fatalf("vacuum stops after %d volumes, with %d bytes owed", i+1, a.Owed())
		}
	}
}

func TestCopyingStopsUntilSpaceComesBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		m := newDisk()
		a := newAccount(t, new(Accounts), m)
		occupy(t, m, "/snapshot", 40*mib) // 16 MiB of room are left
		want := func(when string, copies, withheld bool) {
			t.Helper()
			if got := a.BeginCopy(); got != copies || a.Withheld() != withheld {
				t.Errorf("%s: vacuum copies: %t, and space is withheld: %t; want %t and %t", when, got, a.Withheld(), copies, withheld)
			}
		}
		a.Expect(4 * mib)
		want("within the allowance", true, false)
		a.Expect(mib)
		want("before a commit", false, false)
		synctest.Sleep(returnPatience + time.Second)
		want("after a commit", false, true)
		synctest.Sleep(firstProbe)
		want("the first probe", true, true)
		synctest.Sleep(firstProbe)
		want("before the second probe", false, true)
		a.Probe()
		want("a requested vacuum", true, true)
		want("its second volume", false, true)

		occupy(t, m, "/clients", 20*mib)
		must(t, a.Refresh())
		synctest.Sleep(24 * time.Hour)
		want("with half of the reserve", false, true)
		must(t, m.Remove("/snapshot"))
		must(t, a.Refresh())
		want("without the snapshot", true, false)
	})
}

func TestSmallFilesPayOffALargeDebt(t *testing.T) {
	m := newDisk()
	a := newAccount(t, new(Accounts), m)
	size := a.piece() / 2
	a.Expect(16 * size) // writes have hidden this rise
	for range 16 {
		occupy(t, m, "/shard", size)
		a.Expect(size)
		must(t, m.Remove("/shard"))
		must(t, a.Refresh())
	}
	if owed := a.Owed(); owed > 0 {
		t.Errorf("%d bytes are owed, although the space of each file has come back", owed)
	}
}
