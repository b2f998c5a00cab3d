package harddisk

import (
	"cmp"
	"math"
	"math/rand/v2"
	"sync"
	"sync/atomic"
	"testing"
	"time"
)

const endless = math.MaxInt

// load is a group of clients that send numbered requests. The first error ends it.
type load struct {
	next     atomic.Int64
	answered atomic.Int64
	stopped  atomic.Bool
	clients  sync.WaitGroup
	errs     []error // one for each client
}

func startLoad(clients, requests int, send request) *load {
	l := &load{errs: make([]error, clients)}
	for client := range clients {
		l.clients.Go(func() { l.errs[client] = l.run(requests, send) })
	}
	return l
}

func (l *load) run(requests int, send request) error {
	for {
		i := int(l.next.Add(1)) - 1
		if i >= requests || l.stopped.Load() {
			return nil
		}
		if err := send(i); err != nil {
			l.stopped.Store(true)
			return err
		}
		l.answered.Add(1)
	}
}

// rampUp waits until the clients have their connections, and the queues have formed.
func (l *load) rampUp(t testing.TB) {
	await(t, "the first replies", func() bool { return l.stopped.Load() || int(l.answered.Load()) >= 3*len(l.errs) })
}

func (l *load) wait(t testing.TB) {
	t.Helper()
	l.clients.Wait()
	must(t, cmp.Or(l.errs...))
}

func (l *load) stop(t testing.TB) {
	t.Helper()
	l.stopped.Store(true)
	l.wait(t)
}

// shuffled cycles through the numbers below count in a fixed random order, so each returns as late as possible.
func shuffled(count int, send request) request {
	order := rand.New(rand.NewPCG(1, 1)).Perm(count)
	return func(i int) error { return send(order[i%count]) }
}

// paced limits the rate of requests. Time that is lost is not made up.
func paced(perSecond int, send request) request {
	ticker := time.NewTicker(time.Second / time.Duration(perSecond))
	return func(i int) error {
		<-ticker.C
		return send(i)
	}
}
