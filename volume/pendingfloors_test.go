package volume

import (
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/disk"
)

func TestRecordThatIsCodedWhileItIsDroppedStaysDropped(t *testing.T) {
	for name, drop := range map[string]func(*script) error{
		"slot": func(c *script) error {
			var slots ais.SlotSet
			slots.Add(c.s.opt.Slot(plainBucket, "a"))
			return c.s.GiveUp(c.ctx, &slots, nil, 1)
		},
		"key": func(c *script) error { return c.s.DropName(c.ctx, plainBucket, "a", c.s.opt.Clock.Stamp(), nil) },
	} {
		synctest.Test(t, func(t *testing.T) {
			c := newScript(t)
			c.put("a", noise(1, 3000))
			c.again(false, false)
			plan := c.planAll(plainBucket)
			c.put("b", noise(2, 100)) // opens a volume

			synced := make(chan struct{})
			c.mem.SetHook(func(op disk.Op) error {
				if op.Kind == disk.OpSync && strings.HasSuffix(op.Name, ".vol") {
					<-synced
				}
				return nil
			})
			var both sync.WaitGroup
			both.Go(func() { c.must(drop(c)) })
			synctest.Wait()
			both.Go(func() { c.code(plan) })
			synctest.Wait()
			close(synced)
			both.Wait()

			c.again(true, true)
			if _, err := readObject(c.s, plainBucket, "a", nil); !ais.IsKind(err, ais.NotFound) {
				t.Errorf("%s: after an index rebuild, reading the dropped key gives %v, want NotFound", name, err)
			}
		})
	}
}
