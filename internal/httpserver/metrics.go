package httpserver

import (
	"math/bits"
	"sync"
	"sync/atomic"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/internal/trace"
)

// metrics counts with plain atomics; a scrape reads them. A request costs one map look-up and a few
// additions.
type metrics struct {
	operations [doors]atomic.Pointer[map[string]*routeCounts] // copied when a name is added
	adding     sync.Mutex

	turnedAway atomic.Uint64
	panics     atomic.Uint64
	timeouts   [waitWrite + 1]atomic.Uint64
}

// operationsMost bounds the names; what is beyond is counted as "other".
const operationsMost = 400

// Durations are counted in buckets that double, from 64 µs to 134 s.
const (
	durationLeast   = 6 // 2^6 µs
	durationBuckets = 22
)

// operationCount is what is known of one operation of one front.
type operationCount struct {
	classes   [6]atomic.Uint64 // by hundreds of the status
	in, out   atomic.Uint64    // bytes
	durations [durationBuckets + 1]atomic.Uint64
	micros    atomic.Uint64 // sum
}

// routeCounts has the counts of one operation by trace.Route.
type routeCounts [trace.Routes]operationCount

func (m *metrics) init() {
	for d := range m.operations {
		m.operations[d].Store(&map[string]*routeCounts{})
	}
}

// count adds a request that has ended.
func (m *metrics) count(r *requestState) {
	routes := (*m.operations[r.door].Load())[r.Operation]
	if routes == nil {
		routes = m.add(r.door, r.Operation)
	}
	o := &routes[r.Route]
	micros := uint64(max(0, r.Duration.Microseconds()))
	bucket := 0
	if micros > 0 {
		bucket = min(max(bits.Len64(micros-1)-durationLeast, 0), durationBuckets)
	}
	o.classes[min(max(r.Status/100, 0), 5)].Add(1)
	o.durations[bucket].Add(1)
	o.micros.Add(micros)
	if r.ReceivedBytes > 0 {
		o.in.Add(uint64(r.ReceivedBytes))
	}
	o.out.Add(uint64(r.SentBytes))
}

func (m *metrics) add(d door, name string) *routeCounts {
	m.adding.Lock()
	defer m.adding.Unlock()
	old := *m.operations[d].Load()
	if len(old) >= operationsMost {
		name = "other"
	}
	if o := old[name]; o != nil {
		return o
	}
	now := make(map[string]*routeCounts, len(old)+1)
	for k, v := range old {
		now[k] = v
	}
	o := &routeCounts{}
	now[name] = o
	m.operations[d].Store(&now)
	return o
}

// collector shows metrics to Prometheus.
type collector struct{ s *Server }

type descriptions struct {
	byOperation, byHandler requestSeries

	inFlight, connections, turnedAway, panics, timeouts *prometheus.Desc
}

func describe() descriptions {
	by := []string{"front", "operation"}
	desc := func(name, help string, labels ...string) *prometheus.Desc {
		return prometheus.NewDesc("ais_front_"+name, help, labels, nil)
	}
	return descriptions{
		byHandler: requestSeries{
			requests:  desc("requests_total", "Client requests, by API (s3 or api), operation and status class. A request that another node answered has the operation 'passed on' in all ais_front series; the ais_client series have its real one.", "front", "operation", "class"),
			in:        desc("received_bytes_total", "Bytes of request bodies received from clients.", by...),
			out:       desc("sent_bytes_total", "Bytes sent to clients, including headers.", by...),
			durations: desc("request_duration_seconds", "Time from the arrival of a request header to the end of the response.", by...),
		},
		byOperation: describeOperations(),
		inFlight:    desc("requests_in_flight", "Client requests in progress."),
		connections: desc("connections", "Open client connections."),
		turnedAway:  desc("connections_refused_total", "Client connections refused because limits.connections was reached."),
		panics:      desc("panics_total", "Requests whose handler panicked."),
		timeouts:    desc("timeouts_total", "Client connections closed by a timeout, by what the node was waiting for: request, header, body or write.", "wait"),
	}
}

func (collector) Describe(ch chan<- *prometheus.Desc) {
	d := describe()
	d.byOperation.describe(ch)
	d.byHandler.describe(ch)
	for _, x := range []*prometheus.Desc{d.inFlight, d.connections, d.turnedAway, d.panics, d.timeouts} {
		ch <- x
	}
}

func (c collector) Collect(ch chan<- prometheus.Metric) {
	d, m := describe(), &c.s.metrics
	count := func(desc *prometheus.Desc, n uint64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), labels...)
	}
	for front := range doors {
		byOperation, byHandler := m.sums(front)
		d.byOperation.collect(ch, front, byOperation)
		d.byHandler.collect(ch, front, byHandler)
	}
	c.s.mu.Lock()
	open := len(c.s.conns)
	c.s.mu.Unlock()
	ch <- prometheus.MustNewConstMetric(d.inFlight, prometheus.GaugeValue, float64(c.s.inFlight.Load()))
	ch <- prometheus.MustNewConstMetric(d.connections, prometheus.GaugeValue, float64(open))
	count(d.turnedAway, m.turnedAway.Load())
	count(d.panics, m.panics.Load())
	for kind, name := range [...]string{waitIdle: "request", waitHeader: "header", waitBody: "body", waitWrite: "write"} {
		if name != "" {
			count(d.timeouts, m.timeouts[kind].Load(), name)
		}
	}
}
