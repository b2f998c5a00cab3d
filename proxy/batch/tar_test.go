package batch

import (
	"bytes"
	"testing"
	"testing/synctest"
	"time"
)

func TestSlowEntriesAreNotHeldBack(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		var sent bytes.Buffer
		out := tarWriter{w: &sent}
		out.open()
		defer out.release()
		for i := range 3 {
			<-time.After(flushEvery)
			before := sent.Len()
			if err := out.begin("small", 1, 0); err != nil {
				t.Fatal(err)
			}
			if _, err := out.Write([]byte("x")); err != nil || sent.Len() == before {
				t.Errorf("entry %d: got %v and %d more bytes, want some", i, err, sent.Len()-before)
			}
		}
	})
}
