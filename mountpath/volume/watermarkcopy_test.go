package volume

import (
	"path"
	"testing"
	"time"

	"github.com/ais/ais"
)

// commitAndCopy stores an object, and has its watermark copied to the file.
func (c *script) commitAndCopy(name string) (ais.Slot, ais.Stamp) {
	c.t.Helper()
	c.put(name, []byte("x"))
	slot, stamp := c.s.opt.Slot(plainBucket, name), c.itemOf(name).Modified
	c.s.SetStable(slot, 1, stamp)
	c.must(c.s.flushIndex())
	var w watermarks
	keeperRound := func() {
		w.savedAt = time.Time{}
		c.must(w.save(c.s))
	}
	keeperRound()
	w.copy.takenAt = time.Now().Add(time.Hour)
	keeperRound()
	if _, err := NewNote(c.s, watermarkFile).Read(); err == nil {
		c.t.Fatal("the copy was written before a tick could cover its records")
	}
	w.copy.takenAt = time.Now().Add(-watermarkCopyDelay)
	keeperRound()
	return slot, stamp
}

func TestWatermarkOutlastsTheIndex(t *testing.T) {
	c := newScript(t)
	slot, stamp := c.commitAndCopy("k")
	c.put("k", []byte("uncommitted"))
	c.again(false, true)
	if got := c.s.Stable(slot, 1); got != stamp {
		t.Errorf("got the watermark %s, want %s", got, stamp)
	}
}

func TestCopyOfAWatermarkIsIgnored(t *testing.T) {
	for when, change := range map[string]func(*script, ais.Slot){
		"the slot was given up": func(c *script, slot ais.Slot) {
			var slots ais.SlotSet
			slots.Add(slot)
			c.must(c.s.GiveUp(c.ctx, &slots, nil, 1))
			c.put("k", []byte("again"))
		},
		"its volume is lost": func(c *script, _ ais.Slot) {
			f := c.newVolume()
			c.put("other", []byte("x"))
			c.keep()
			c.must(c.mem.Remove(f.path))
		},
		"the file is damaged": func(c *script, _ ais.Slot) {
			file := path.Join(c.s.opt.Dir, watermarkFile)
			content, err := c.mem.ReadFile(file)
			c.must(err)
			content[len(content)-1]++
			c.must(c.mem.WriteFileSync(file, content))
		},
	} {
		t.Run(when, func(t *testing.T) {
			c := newScript(t)
			slot, _ := c.commitAndCopy("k")
			change(c, slot)
			c.must(c.stop(true))
			c.reopen(true)
			if got := c.s.Stable(slot, 1); !got.IsZero() {
				t.Errorf("got the watermark %s, want none", got)
			}
		})
	}
}
