package xact

import (
	"time"

	"github.com/ais/ais/cmap/control"
)

// estimateMax keeps the estimate of a job that has barely moved within the range of a Duration.
const estimateMax = 100 * 365 * 24 * time.Hour

// Estimate returns how far an unfinished job is, and how long the rest takes at its average rate. It goes by objects,
// or by bytes if only those have a total. A figure that is unknown is 0.
func Estimate(p control.Progress, spent time.Duration) (percent int64, left time.Duration) {
	if p.ObjectsTotal > 0 {
		return estimate(p.Objects, p.ObjectsTotal, spent)
	}
	percent, left = estimate(p.Bytes, p.BytesTotal, spent)
	return min(percent, 99), left // the last steps may move no bytes
}

func estimate(done, total int64, spent time.Duration) (percent int64, left time.Duration) {
	done = min(done, total)
	if done <= 0 {
		return 0, 0
	}
	rest := float64(max(spent, 0)) * float64(total-done) / float64(done)
	return done * 100 / total, time.Duration(min(rest, float64(estimateMax)))
}
