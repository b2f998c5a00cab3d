package integration

import (
	"errors"
	"slices"
	"testing"
	"time"

	"github.com/ais/ais/cli/bench"
	"github.com/ais/ais/internal/notify"
)

// BenchmarkBroker measures, for each kind of broker and on three nodes, how fast a backlog drains and what a dead broker
// costs. Both are ratios to PUTs of 4 KiB with an event each, in the same run.
func BenchmarkBroker(b *testing.B) {
	for _, kind := range brokerKinds() {
		b.Run(string(kind), func(b *testing.B) { benchmarkBroker(b, kind) })
	}
}

func benchmarkBroker(b *testing.B, kind notify.BrokerKind) {
	const pairs = 5
	server := startBroker(b, kind, false)
	f := startFleet(b, 3)
	f.awaitSettled(hangMax)
	sendEvents(f, kind, server)
	primary := f.primary(hangMax, f.nodes[0])
	p := benchPlan(f.nodes[0])
	p.Bucket = "told"
	p.Op = bench.Put
	p.Keys = 1 << 30
	p.Conns = 64
	p.Duration = 3 * time.Second

	var dead, drains []float64
	for range pairs {
		alive := runBench(b, p).OpsPerSecond
		f.awaitEmptyOutbox()
		server.kill()
		without := runBench(b, p).OpsPerSecond
		top := max(alive, without, runBench(b, p).OpsPerSecond) // and a longer backlog
		server.start()
		drain := drainRate(b, f, primary)
		b.Logf("PUT/s: %.0f with the broker, %.0f without; %.0f events/s drain", alive, without, drain)
		dead = append(dead, without/alive)
		drains = append(drains, drain/top)
	}
	for _, goal := range []struct {
		name   string
		ratios []float64
		least  float64
	}{{"dead-broker-put-ratio", dead, 0.9}, {"drain-ratio", drains, 2}} {
		median := percentile(goal.ratios, 50)
		b.ReportMetric(median, goal.name)
		b.Logf("%s: %.2f, from %.2f to %.2f", goal.name, median, slices.Min(goal.ratios), slices.Max(goal.ratios))
		if median < goal.least {
			b.Errorf("%s: want at least %v", goal.name, goal.least)
		}
	}
}

// drainRate returns the events per second from the first delivery, which follows a backoff, until the outbox is empty.
func drainRate(b *testing.B, f *fleet, primary *node) float64 {
	const sent = "ais_events_sent_total"
	before := primary.counter(sent)
	var first float64
	eventually(b, 2*hangMax, "the drain begins", func() error {
		if first = primary.counter(sent); first == before {
			return errors.New("nothing was sent")
		}
		return nil
	})
	began := time.Now()
	f.awaitEmptyOutbox()
	return (primary.counter(sent) - first) / time.Since(began).Seconds()
}
