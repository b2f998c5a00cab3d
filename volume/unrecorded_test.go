package volume

import (
	"errors"
	"io/fs"
	"testing"
)

func TestLossFoundAtOpeningOutlastsAStopBeforeItsRecord(t *testing.T) {
	for name, rebuild := range map[string]bool{"tail": false, "rebuild": true} {
		t.Run(name, func(t *testing.T) {
			c, f, off := withThreeObjects(t, noise(2, 9000))
			c.must(c.stop(false))
			c.spoil(f, off, everyRead)
			damage := func() uint64 { return uint64(c.s.Ledger().Entry(c.s.opt.Slot(plainBucket, "k")).Damage) }
			if err := c.open(rebuild); c.s == nil || damage() == 0 {
				t.Fatalf("the first opening has found no loss: %v", err)
			}
			c.must(c.stop(true))

			c.reopen(false)
			if damage() == 0 {
				t.Fatal("the loss was forgotten")
			}
			c.must(c.s.writeLosses())
			if _, err := c.s.opt.FS.Stat(c.s.unrecordedFile()); !errors.Is(err, fs.ErrNotExist) {
				t.Errorf("after the record of the loss: got %v, want the file removed", err)
			}
			c.must(c.stop(true))
			c.reopen(false)
			if damage() == 0 {
				t.Error("the recorded loss was forgotten")
			}
		})
	}
}
