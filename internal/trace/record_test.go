package trace

import (
	"context"
	"errors"
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestOnlyTheClustersFailuresAreFaults(t *testing.T) {
	for _, c := range []struct {
		status int
		err    error
		want   Cause
		fault  bool
	}{
		{200, ais.Errorf(ais.StaleMap, "a first attempt"), "", false},
		{404, ais.Errorf(ais.NotFound, "no key"), "", false},
		{501, errors.New("not implemented"), "", false},
		{507, ais.NounErrorf(ais.Exhausted, ais.NounQuota, "over quota"), Limit, false},
		{503, ais.NounErrorf(ais.Unavailable, ais.NounBackend, "remote"), Backend, false},
		{503, context.Canceled, Canceled, false},
		{503, context.DeadlineExceeded, Unavailable, true},
		{503, ais.Errorf(ais.Unavailable, "replica"), Unavailable, true},
		{507, ais.NounErrorf(ais.Exhausted, ais.NounSpace, "full"), NoSpace, true},
		{500, ais.Errorf(ais.Corrupt, "checksum"), Damaged, true},
		{500, errors.New("bug"), Internal, true},
	} {
		var r Record
		r.Fail(FailureOf(c.err))
		r.Answer(c.status)
		if got := r.Failure.Cause; got != c.want || got.IsFault() != c.fault {
			t.Errorf("%d, %v: got %q (fault: %t), want %q (%t)", c.status, c.err, got, got.IsFault(), c.want, c.fault)
		}
	}
}

func TestWaitedFor(t *testing.T) {
	for want, r := range map[string]Record{
		"storage":               {Duration: 10, Waits: Waits{Client: 4}},
		"node 0000000000000002": {Duration: 10, Peer: 2},
		"client":                {Duration: 10, Peer: 2, Waits: Waits{Client: 6}},
		"user's share":          {Duration: 10, Waits: Waits{Client: 3, Share: 4}},
		"failover":              {Duration: 10, Waits: Waits{Failover: 9}},
	} {
		if got := r.WaitedFor(); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
}

func TestReportIsOneBoundedLine(t *testing.T) {
	home := Record{Operation: "PUT /v1/objects", User: "ldap:cn=é,dc=x", Failure: FailureOf(errors.New(strings.Repeat("a,\r\n", 9000)))}
	report := home.Report()
	if len(report) > 1000 || strings.ContainsAny(report, "\r\n") {
		t.Fatalf("got %q", report)
	}
	var got Record
	got.Merge(2, report+",a later field")
	if got.Operation != home.Operation || got.User != home.User || got.Failure.Node != 2 || got.Failure.Detail() != home.Failure.Detail() {
		t.Errorf("got %+v from %q", got, report)
	}
}
