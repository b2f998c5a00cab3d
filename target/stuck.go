package target

import (
	"context"
	"time"
)

// runStuck goes on with writes whose clients have been told that the outcome is open.
func (t *Target) runStuck(ctx context.Context) {
	var all []*write
	for ctx.Err() == nil {
		if len(all) == 0 {
			select {
			case w := <-t.stuck:
				all = append(all, w)
			case <-ctx.Done():
				continue
			}
		}
		rest := all[:0]
		for _, w := range all {
			turn, cancel := context.WithTimeout(ctx, resendLongest/time.Duration(len(all)))
			done, _ := w.drive(turn)
			cancel()
			if !done {
				rest = append(rest, w)
			}
		}
		all = rest
	more:
		for len(all) < stuckMax {
			select {
			case w := <-t.stuck:
				all = append(all, w)
			default:
				break more
			}
		}
	}
	for _, w := range all {
		w.giveIn() // the copies have it, or do not: whoever takes over finds out
	}
}
