package disktime

import "time"

const (
	// queueMin reads are always admitted, so that the disk has a choice and never idles.
	queueMin = 4
	// queueTimeMax bounds the time that the disk needs for a longer queue. Flash does not reach it.
	queueTimeMax = 30 * time.Millisecond
)

// clientQueue estimates how long the disk needs for the clients' reads in progress.
type clientQueue struct {
	reads  int
	served time.Duration // the disk's time for clients since one of their operations finished
	cost   time.Duration // a moving average of that
}

func (q *clientQueue) admit(class Class, kind access) {
	if class == Client && kind == reading {
		q.reads++
	}
}

func (q *clientQueue) finish(class Class, kind access) {
	if class != Client {
		return
	}
	if kind == reading {
		q.reads--
	}
	q.cost += (q.served - q.cost) / 16
	q.served = 0
}

func (q *clientQueue) full() bool {
	return q.reads >= queueMin && time.Duration(q.reads)*q.cost >= queueTimeMax
}
