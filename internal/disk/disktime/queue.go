package disktime

import "time"

// queueLimit bounds the clients' reads in progress.
type queueLimit struct {
	reads int           // are always admitted, so that the disk has a choice and never idles
	work  time.Duration // that the disk may need for a longer queue; flash does not reach it
}

var (
	usualQueue  = queueLimit{reads: 32, work: 250 * time.Millisecond} // a SATA disk sorts 32 requests
	repairQueue = queueLimit{reads: 4, work: 30 * time.Millisecond}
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

func (q *clientQueue) full(limit queueLimit) bool {
	return q.reads >= limit.reads && time.Duration(q.reads)*q.cost >= limit.work
}
