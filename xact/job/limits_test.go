package job

import (
	"testing"
	"testing/synctest"
	"time"
)

func TestATransferWaitsOnlyForEarlierOnes(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const rate = 1000
		var l limits
		l.owe(2*rate, rate)
		small := l.owe(rate, rate)
		l.owe(1000*rate, rate)
		if wait := l.wait(small, rate); wait != 3*time.Second {
			t.Errorf("got a wait of %s, want 3s", wait)
		}
		if wait := l.wait(small, 0); wait > 0 {
			t.Errorf("without a limit: got a wait of %s", wait)
		}
	})
}
