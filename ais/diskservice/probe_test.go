package diskservice

import (
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais/mountpath"
)

func TestProbeTellsAQueueFromAHang(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var b probes
		path := &mountpath.Path{}
		done := make(chan struct{})
		write := func() { <-done }
		for second := range 8 {
			if got, want := b.hangs(path, write), second >= 5; got != want {
				t.Errorf("hangs after %d s: got %v, want %v", second, got, want)
			}
			<-time.After(time.Second)
		}
		close(done)
		synctest.Wait()
		if b.hangs(path, write) {
			t.Error("the disk still hangs after its write has ended")
		}
	})
}
