package disktime

import "time"

const (
	// queueMin operations are always admitted, so that the disk has a choice and never idles.
	queueMin = 4
	// queueTimeMax bounds the time that the disk needs for a longer queue. Flash does not reach it.
	queueTimeMax = 30 * time.Millisecond
)

// clientQueue estimates how long the disk needs for the clients' operations in progress.
type clientQueue struct {
	length int
	served time.Duration // the disk's time for clients since one of them finished
	cost   time.Duration // a moving average of that
}

func (q *clientQueue) finishOne() {
	q.length--
	q.cost += (q.served - q.cost) / 16
	q.served = 0
}

func (q *clientQueue) full() bool {
	return q.length >= queueMin && time.Duration(q.length)*q.cost >= queueTimeMax
}
