package proxy

import (
	"sync/atomic"
	"testing"
)

func TestReadsAvoidAReplicaOnASlowDisk(t *testing.T) {
	var slow [4]atomic.Bool // by node
	withDisk := func(c *Config) { c.Slow = func(string, string) bool { return slow[c.Self].Load() } }
	b := newBoard()
	gateway := start(t, 1, b)
	home := start(t, 2, b, withDisk)
	other := start(t, 3, b, withDisk)
	b.set("", home.home())
	b.setCopies("", other.home())
	wantReadsFrom := func(when string, want *node) {
		t.Helper()
		for _, asked := range []*node{gateway, home, other} {
			from(t, when, asked.do("GET", "/bbb/n", ""), want)
		}
	}

	slow[other.id].Store(true)
	wantReadsFrom("the replica is slow", home)

	slow[home.id].Store(true)
	from(t, "both are slow", gateway.do("GET", "/bbb/n", ""), home)

	slow[other.id].Store(false)
	wantReadsFrom("the home is slow", other)
	if gateway.gateway.doubted(home.id) {
		t.Error("one slow disk counts against the whole node")
	}
	from(t, "a write", gateway.do("PUT", "/bbb/n", "x"), home)

	other.dirty.Store("n", true)
	wantReadsFrom("only the slow home can answer", home)
	if held := gateway.counted("held") + home.counted("held"); held != 0 {
		t.Errorf("%v reads had to wait", held)
	}
}
