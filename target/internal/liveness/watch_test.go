package liveness

import (
	"context"
	"io"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
)

func TestFirstReport(t *testing.T) {
	const never = time.Minute
	alive := func(context.Context, ais.NodeID) error { return nil }
	dead := func(context.Context, ais.NodeID) error { return io.EOF }
	frozen := func(ctx context.Context, _ ais.NodeID) error {
		<-ctx.Done()
		return ctx.Err()
	}
	for _, c := range []struct {
		name   string
		ping   func(context.Context, ais.NodeID) error
		writes time.Duration // between its answers to other writes
		want   time.Duration
	}{
		{"dead", dead, never, time.Second},
		{"frozen", frozen, never, time.Second},
		{"busy disks", alive, 9 * time.Second, never},
		{"hung disks", alive, never, 15 * time.Second},
		{"lost pings", frozen, Interval, never},
	} {
		synctest.Test(t, func(t *testing.T) {
			reported := false
			w := New(c.ping, func(ais.NodeID) { reported = true })
			go w.Run(t.Context())
			began := time.Now()
			for !reported && time.Since(began) < never {
				<-time.After(Interval)
				if time.Since(began)%c.writes == 0 {
					w.Answered(1)
				}
				w.Waiting(1, began)
			}
			if got := time.Since(began); got != c.want {
				t.Errorf("%s: reported after %v, want %v", c.name, got, c.want)
			}
		})
	}
}
