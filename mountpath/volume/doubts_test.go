package volume

import (
	"fmt"
	"testing"
)

func TestDoubtsAreAsNarrowAsTheEvidence(t *testing.T) {
	for _, x := range []struct {
		name            string
		payload, sealed bool
		others          bool // keys of other slots are in doubt
	}{
		{name: "the head verifies", payload: true},
		{name: "the footer has the slot", sealed: true},
		{name: "no evidence", others: true},
	} {
		t.Run(x.name, func(t *testing.T) {
			c := newScript(t)
			c.put("k", []byte("old"))
			c.put("earlier", nil)
			c.put("k", noise(1, 500))
			c.put("later", nil)
			p := c.placeOf("k")
			f := c.newVolume()
			if x.sealed {
				c.keep()
			}
			c.must(c.stop(true))
			off := p.Off + 40
			if x.payload {
				off = p.Off + int64(p.HeadLen) + 1
			}
			c.must(c.mem.Corrupt(f.path, off, 1))
			inDoubt := func(name string) bool {
				_, spared, err := c.s.Doubts().SparesVersion(plainBucket, name, nil)
				c.must(err)
				return c.s.Doubts().Key(plainBucket, name) && !spared
			}
			for _, rebuild := range []bool{true, false, true} {
				c.reopen(rebuild)
				got := fmt.Sprint(inDoubt("k"), inDoubt("earlier"), inDoubt("unknown"), inDoubt("later"))
				if want := fmt.Sprint(true, x.others, x.others, false); got != want {
					t.Errorf("rebuild %v: k, an earlier, an unknown and a later key in doubt: got %s, want %s", rebuild, got, want)
				}
				c.must(c.stop(false))
			}
			c.reopen(false)
			c.put("k", []byte("again"))
			if inDoubt("k") {
				t.Error("a new write is in doubt")
			}
			c.must(c.s.DropDoubts())
			c.must(c.stop(true))
			c.reopen(false)
			if n := c.s.Doubts().Count(); n != 0 {
				t.Errorf("%d slots are in doubt again after a restart", n)
			}
		})
	}
}

func TestTornEndAndMissingVolumeCauseNoDoubt(t *testing.T) {
	c, files, _ := withSealed(t, 3)
	c.reopen(false)
	c.put("torn", noise(1, 500))
	p := c.placeOf("torn")
	last := c.s.file(p.Volume)
	c.must(c.stop(false))
	c.must(c.mem.Truncate(last.path, p.Off+200))
	c.must(c.mem.Remove(files[1].path))
	c.reopen(true)
	if n := c.s.Doubts().Count(); n != 0 {
		t.Errorf("%d slots are in doubt", n)
	}
}

func TestDamagedListOfDoubtsDoubtsAll(t *testing.T) {
	c := newScript(t)
	name := c.s.doubtsFile()
	c.must(c.stop(true))
	c.must(c.mem.WriteFileSync(name, make([]byte, 100)))
	c.reopen(false)
	if !c.s.Doubts().Key(plainBucket, "any") {
		t.Error("a key is certain")
	}
}
