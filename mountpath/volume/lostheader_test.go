package volume

import (
	"errors"
	"fmt"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// wreckHeader leaves nothing from which a volume's header can be inferred.
// A second call undoes that.
func wreckHeader(m *disk.Mem, path string) error {
	return errors.Join(m.Corrupt(path, 30, 1), m.Corrupt(path, headerEnd, 1))
}

func TestDamagedHeaderCostsNoObject(t *testing.T) {
	zero := func(size int) func(*script, *file) {
		return func(c *script, f *file) {
			content, err := c.mem.ReadFile(f.path)
			c.must(err)
			c.must(c.mem.Corrupt(f.path, 0, content[:size]...))
		}
	}
	damages := map[string]func(*script, *file){
		"a bit of the salt": func(c *script, f *file) { c.must(c.mem.Corrupt(f.path, 81, 4)) },
		"512 zeros":         zero(512),
		"4096 zeros":        zero(headerEnd),
		"a bad sector":      func(c *script, f *file) { c.spoil(f, 0, everyRead) },
	}
	objects := map[string][]byte{"alone": noise(1, 10), "a": noise(2, 3000), "b": nil, "large": noise(3, ais.InlineMax+100), "larger": noise(4, ais.InlineMax+9000)}
	for what, damage := range damages {
		for _, how := range []string{"start", "late check", "rebuild"} {
			for _, hit := range []string{"alone", "a", "large"} {
				t.Run(fmt.Sprint(what, "/", how, "/", hit), func(t *testing.T) {
					c := newScript(t)
					c.put("first", nil) // so that the list of volumes is elsewhere
					c.newVolume()
					c.put("alone", objects["alone"])
					volumes := map[string]*file{"alone": c.newVolume()}
					for _, name := range []string{"a", "b", "large", "larger"} {
						c.put(name, objects[name])
					}
					volumes["a"] = c.newVolume()
					volumes["large"] = c.s.large.current
					if how == "late check" {
						c.s.retireFile(c.s.large.current)
						c.s.large.current = nil
						for i := range checkedAtOpen {
							c.put(fmt.Sprint(i), nil)
							c.newVolume()
						}
						c.keep()
					}
					c.must(c.stop(true))
					damage(c, volumes[hit])
					c.reopen(how == "rebuild")
					for name, data := range objects {
						c.has(name, data)
					}
					if last := c.s.LossesAfter(0, &ais.SlotSet{}); last != 0 || c.s.Doubts().Count() > 0 {
						t.Errorf("got the loss %d and doubts in %d slots, want none", last, c.s.Doubts().Count())
					}
					if !c.s.file(volumes[hit].id).data.Damaged() {
						t.Error("the volume is not due for an inspection")
					}
					c.repairAll(nil)
					for name, data := range objects {
						c.has(name, data)
					}
				})
			}
		}
	}
}

func TestHeaderIsNotInferredFromADamagedRecord(t *testing.T) {
	c, f, _ := withThreeObjects(t, nil)
	c.must(c.stop(true))
	c.must(c.mem.Corrupt(f.path, 30, 1))
	c.must(c.mem.Corrupt(f.path, headerEnd+40, 1)) // its version stamp
	c.reopen(true)
	if !c.s.file(f.id).unreadable.Load() || !c.s.Doubts().Key(plainBucket, "behind") {
		t.Error("the volume counts as readable, or its keys as certain")
	}
}
