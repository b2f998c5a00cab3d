package top

import (
	"errors"
	"net/netip"
	"reflect"
	"testing"
	"time"

	"github.com/ais/ais/internal/trace"
)

func second(n int64) time.Time { return time.Unix(1_800_000_000+n, 0) }

func address(n int) netip.Addr {
	return netip.AddrFrom4([4]byte{10, byte(n >> 16), byte(n >> 8), byte(n)})
}

func TestGreedyClientsStandOutOfACrowd(t *testing.T) {
	tally := NewTally(1, second(0))
	const crowd = 100_000
	for i := range crowd {
		tally.Add(&trace.Record{Start: second(0), Client: address(256 + i)})
		if i >= crowd/2 && i%10 == 0 { // it comes when the table is full
			tally.Add(&trace.Record{Start: second(0), Client: address(1)})
		}
		if i == 1000 {
			tally.Add(&trace.Record{Start: second(0), Client: address(2), SentBytes: 1 << 30})
		}
	}
	got := tally.Summary(second(5)).Clients
	if len(got) != rowsSent || got[0].Name != "10.0.0.2" || got[1].Name != "10.0.0.1" {
		t.Fatalf("got %v, want the large download and then the frequent client", got)
	}
	if n := got[1].Counts.Requests; n < 4900 || n > 5000 || got[2].Counts.Requests != 1 {
		t.Errorf("got %v, want nearly all of 5000 requests, and none of other clients", got[1:3])
	}
	r := trace.Record{Start: second(0), Client: address(2 * crowd)}
	if n := testing.AllocsPerRun(100, func() {
		r.Client = r.Client.Next()
		tally.Add(&r)
	}); n != 0 {
		t.Errorf("a new client costs %v allocations", n)
	}
}

func TestSummaryCoversOneMinute(t *testing.T) {
	tally := NewTally(1, second(0))
	for i := range int64(125) {
		tally.Add(&trace.Record{Start: second(i), Duration: time.Duration(500-i) * time.Millisecond, User: "ann", Bucket: "b", Peer: 2, Status: 404})
	}
	s := tally.Summary(second(125))
	if s.Seconds != 55 || s.Total.Requests != 55 || s.Users[0] != (Row{"ann", s.Total}) || s.Buckets[0] != (Row{"b", s.Total}) {
		t.Errorf("got %+v, want the requests of 55 seconds", s)
	}
	if len(s.Slowest) != Shown || !s.Slowest[0].Time.Equal(second(70)) || s.Peers[0].Counts.Errors != 0 {
		t.Errorf("got %+v and %+v, want the oldest request first, and no error of the link", s.Slowest, s.Peers)
	}
	for _, now := range []time.Time{second(180), second(10)} { // later, and after the clock was set back
		if got := tally.Summary(now).Total; got.Requests != 0 {
			t.Errorf("at %v: got %+v", now, got)
		}
	}
}

func TestFaults(t *testing.T) {
	tally := NewTally(1, second(0))
	unreachable := trace.Failure{Cause: trace.Unreachable, Node: 2, Err: errors.New("timeout")}
	for i, f := range []trace.Failure{unreachable, {Cause: trace.Limit}, unreachable, {Cause: trace.NoLease}} {
		tally.Add(&trace.Record{Start: second(10 * int64(i)), Status: 503, Failure: f})
	}
	const self = "0000000000000001"
	want := Faults{Requests: 4, Failed: 3, Ages: []int{0, 1, 3}, Causes: []Failure{
		{self, "node 0000000000000002 cannot be reached", 2, "timeout"}, {self, "node " + self + " has no lease", 1, ""}}}
	if got := tally.Faults(second(35)); !reflect.DeepEqual(got, want) {
		t.Errorf("got %+v, want %+v", got, want)
	}
}

// BenchmarkRequest is what a small GET pays for top: the timing of its one write, and the tally.
func BenchmarkRequest(b *testing.B) {
	for name, clients := range map[string]int{"16 clients": 16, "a million clients": 1 << 20} {
		b.Run(name, func(b *testing.B) {
			tally := NewTally(1, time.Now())
			r := trace.Record{Start: time.Now(), Duration: time.Millisecond, User: "ann", Bucket: "photos", SentBytes: 4096}
			b.ReportAllocs()
			for i := 0; b.Loop(); i++ {
				blocked := time.Since(r.Start)
				r.Waits.Client = time.Since(r.Start) - blocked
				r.Client = address(i % clients)
				tally.Add(&r)
			}
		})
	}
}
