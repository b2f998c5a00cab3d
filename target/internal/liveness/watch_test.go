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
		spinUp time.Duration
		want   time.Duration
	}{
		{"dead", dead, never, 0, time.Second},
		{"frozen", frozen, never, 0, time.Second},
		{"busy disks", alive, 9 * time.Second, 0, never},
		{"hung disks", alive, never, 0, 15 * time.Second},
		{"hung disks that may sleep", alive, never, 20 * time.Second, 35 * time.Second},
		{"dead, with disks that may sleep", dead, never, 20 * time.Second, time.Second},
		{"lost pings", frozen, Interval, 0, never},
	} {
		synctest.Test(t, func(t *testing.T) {
			reported := false
			w := New(c.ping, func(ais.NodeID) { reported = true }, func() time.Duration { return c.spinUp })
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
