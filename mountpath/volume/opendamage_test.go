package volume

import "testing"

// Damage that an inspection has found in an open volume must not, at the next start, put all slots out of sync.
func TestDamageInOpenVolumeKeepsMarks(t *testing.T) {
	for name, damage := range map[string]func(c *script, file string, at place) error{
		"header":    func(c *script, file string, _ place) error { return wreckHeader(c.mem, file) },
		"truncated": func(c *script, file string, at place) error { return c.mem.Truncate(file, at.Off+64) },
	} {
		t.Run(name, func(t *testing.T) {
			c := newScript(t)
			c.mark(5, 0, 7)
			c.put("small", noise(8, 3000))
			at := c.placeOf("small")
			c.must(damage(c, c.s.file(at.Volume).path, at))
			if hurt := c.inspectAll(); len(hurt) != 1 {
				t.Fatalf("the inspection found %d damaged volumes, want 1", len(hurt))
			}
			c.must(c.stop(false))
			c.reopen(false)
			c.wantMark("after a crash", 7, Mark{Version: 5}, true)
		})
	}
}
