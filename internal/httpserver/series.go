package httpserver

import (
	"cmp"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais/internal/trace"
)

// requestSeries are the metrics that have the label operation.
type requestSeries struct{ requests, in, out, durations *prometheus.Desc }

func describeOperations() requestSeries {
	desc := func(name, help string, more ...string) *prometheus.Desc {
		return prometheus.NewDesc("ais_client_"+name, help, append([]string{"front", "operation"}, more...), nil)
	}
	return requestSeries{
		requests:  desc("requests_total", "Client requests, by API (s3 or api), operation and status class. Each counts once, on the node that the client connected to.", "class"),
		in:        desc("received_bytes_total", "Bytes of request bodies received from clients."),
		out:       desc("sent_bytes_total", "Bytes sent to clients, including headers."),
		durations: desc("request_duration_seconds", "Time from the arrival of a request header to the end of the response."),
	}
}

func (s requestSeries) describe(ch chan<- *prometheus.Desc) {
	for _, d := range []*prometheus.Desc{s.requests, s.in, s.out, s.durations} {
		ch <- d
	}
}

func (s requestSeries) collect(ch chan<- prometheus.Metric, front door, sums map[string]requestSum) {
	for name, sum := range sums {
		count := func(desc *prometheus.Desc, n uint64, more ...string) {
			ch <- prometheus.MustNewConstMetric(desc, prometheus.CounterValue, float64(n), append([]string{front.String(), name}, more...)...)
		}
		for class, n := range sum.classes {
			if n > 0 {
				count(s.requests, n, string('0'+byte(class))+"xx")
			}
		}
		count(s.in, sum.ReceivedBytes)
		count(s.out, sum.SentBytes)
		buckets := make(map[float64]uint64, durationBuckets)
		var below uint64
		for i := range durationBuckets {
			below += sum.Latency[i]
			buckets[float64(LatencyBound(i).Microseconds())/1e6] = below
		}
		ch <- prometheus.MustNewConstHistogram(s.durations, sum.Requests, sum.Seconds, buckets, front.String(), name)
	}
}

// sums groups the counts of a front in two ways. byHandler is for the ais_front series, in which a request has its
// operation only if a handler of this node has named it.
func (m *metrics) sums(front door) (byOperation, byHandler map[string]requestSum) {
	byOperation = map[string]requestSum{}
	byHandler = map[string]requestSum{}
	add := func(sums map[string]requestSum, name string, o *operationCount) {
		name = cmp.Or(name, "none")
		sum := sums[name]
		sum.add(o)
		if sum.Requests > 0 {
			sums[name] = sum
		}
	}
	for name, routes := range *m.operations[front].Load() {
		handlers := [trace.Routes]string{trace.Local: name, trace.Forwarded: "passed on"}
		for route := range routes {
			add(byOperation, name, &routes[route])
			add(byHandler, handlers[route], &routes[route])
		}
	}
	return byOperation, byHandler
}

// requestSum adds up readings of counts.
type requestSum struct {
	Totals
	classes [6]uint64
	micros  uint64 // a sum of floats would depend on the order, and could fall
}

func (s *requestSum) add(o *operationCount) {
	for i := range o.durations {
		n := o.durations[i].Load()
		s.Latency[i] += n
		s.Requests += n
	}
	for i := range o.classes {
		s.classes[i] += o.classes[i].Load()
	}
	s.ClientErrors = s.classes[4]
	s.ServerErrors = s.classes[5]
	s.ReceivedBytes += o.in.Load()
	s.SentBytes += o.out.Load()
	s.micros += o.micros.Load()
	s.Seconds = float64(s.micros) / 1e6
}
