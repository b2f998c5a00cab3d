package volume

import "testing"

func TestLostEndIsToldFromATornWrite(t *testing.T) {
	for name, x := range map[string]struct {
		sealed bool
		hurt   func(c *script, path string, known, later place) error
		want   bool
	}{
		"intact":            {false, func(*script, string, place, place) error { return nil }, false},
		"intact and sealed": {true, func(*script, string, place, place) error { return nil }, false},
		"later write torn":  {false, func(c *script, path string, _, later place) error { return c.mem.Truncate(path, later.Off+100) }, false},
		"cut":               {false, func(c *script, path string, known, _ place) error { return c.mem.Truncate(path, known.Off) }, true},
		"cut and sealed":    {true, func(c *script, path string, known, _ place) error { return c.mem.Truncate(path, known.Off) }, true},
		"end overwritten": {false, func(c *script, path string, known, later place) error {
			c.must(c.mem.Corrupt(path, known.Off+40, 1))
			return c.mem.Corrupt(path, later.Off+40, 1)
		}, true},
	} {
		c := newScript(t)
		c.put("first", noise(1, 500))
		c.put("known", noise(2, 500))
		if x.sealed {
			c.newVolume()
			c.keep()
		}
		ends := c.s.Ends()
		c.put("later", noise(3, 500))
		known := c.placeOf("known")
		later := c.placeOf("later")
		path := c.s.file(known.Volume).path
		c.must(c.stop(false))
		c.must(x.hurt(c, path, known, later))
		c.reopen(true)
		if got := c.s.FallsShort(ends); got != x.want {
			t.Errorf("%s: FallsShort is %v, want %v", name, got, x.want)
		}
		ends = c.s.Ends()
		c.must(c.stop(false))
		c.reopen(true)
		if c.s.FallsShort(ends) {
			t.Errorf("%s: the next start falls short again", name)
		}
	}
}

func TestEndOfAClosedVolumeOutlastsRestarts(t *testing.T) {
	for name, x := range map[string]struct{ flushed, torn, damaged bool }{
		"intact":                  {},
		"torn":                    {torn: true},
		"damaged":                 {damaged: true},
		"damaged after a flush":   {flushed: true, damaged: true},
		"damaged before the tear": {flushed: true, torn: true, damaged: true},
	} {
		c := newScript(t)
		c.put("first", noise(1, 500))
		if x.flushed {
			c.must(c.s.flushIndex())
		}
		c.put("last", noise(2, 500))
		last := c.placeOf("last")
		path := c.s.file(last.Volume).path
		if x.torn {
			c.put("torn", noise(3, 500))
		}
		c.must(c.stop(false))
		if x.torn {
			c.must(c.mem.Truncate(path, last.Off+last.Size+100))
		}
		c.reopen(false)
		c.again(true, false)
		ends := c.s.Ends()
		c.must(c.stop(true))
		if x.damaged {
			c.must(c.mem.Corrupt(path, last.Off+last.Size/2, 1))
		}
		c.reopen(true)
		if got := c.s.FallsShort(ends); got != x.damaged {
			t.Errorf("%s: FallsShort is %v, want %v", name, got, x.damaged)
		}
	}
}

// The only list that names the newest volume lies in it, so once it is lost only the index and the ends know of it.
func TestMissingVolumeOutlastsARebuild(t *testing.T) {
	c := newScript(t)
	c.put("first", noise(1, 500))
	c.newVolume()
	c.put("lost", noise(2, 500))
	path := c.s.file(c.placeOf("lost").Volume).path
	c.must(c.stop(true))
	c.must(c.mem.Remove(path))
	c.reopen(false)

	ends := c.s.Ends()
	c.must(c.stop(true))
	c.reopen(false)
	if c.s.FallsShort(ends) {
		t.Error("the store falls short, although its index knows what the volume held")
	}
	c.must(c.stop(true))
	c.reopen(true)
	if !c.s.FallsShort(ends) {
		t.Error("the rebuilt index lacks the volume's records, and nothing tells")
	}
}
