package fairshare

import "time"

const (
	roundTime    = 50 * time.Millisecond // the least time between two changes of the size
	probeEvery   = 10 * time.Second      // how often the unloaded service time is measured again
	slack        = 2.5                   // how many times as long as unloaded a request may take
	placeTimeMax = 2 * time.Second
	// negligible is a service time for which no throughput is given up.
	negligible = 500 * time.Microsecond
)

// window finds how many requests may run at once. It measures their mean service time at its least size, and grows until
// that time has risen by slack. Slow disks or clients get a large window, and a saturated processor a small one.
type window struct {
	least, size int
	unloaded    time.Duration
	probed      time.Time

	began time.Time // of this round
	total time.Duration
	count int
}

// observe takes the service time of a request that ran while others waited.
func (w *window) observe(start, end time.Time) {
	if start.Before(w.began) {
		return // it was admitted under another size
	}
	w.total += end.Sub(start)
	if w.count++; w.count < w.size || end.Sub(w.began) < roundTime {
		return
	}
	mean := max(w.total/time.Duration(w.count), 1)
	w.began, w.total, w.count = end, 0, 0
	if w.size == w.least {
		w.unloaded, w.probed = mean, end
	}
	w.unloaded = min(w.unloaded, mean)
	factor := max(slack*float64(w.unloaded), float64(negligible)) / float64(mean)
	w.size = max(w.least, int(float64(w.size)*min(max(factor, 0.5), slack)))
	if end.Sub(w.probed) > max(probeEvery, 200*w.unloaded) { // slow requests need longer to regain the size
		w.size = w.least
	}
}

// place returns how long a request keeps its place. If ordinary requests outlasted that, the size would bound only the rate
// at which they start.
func (w *window) place() time.Duration {
	return min(max(placeTime, 2*slack*w.unloaded), placeTimeMax)
}

// expire starts over if no round has ended for long. Nobody waits under a size that is too large, so observe cannot correct it.
func (w *window) expire(now time.Time) {
	if now.Sub(w.began) > probeEvery {
		*w = window{least: w.least, size: w.least, began: now}
	}
}
