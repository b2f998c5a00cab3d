package observe

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/proxy/admission"
)

var (
	countersMethod = rpc.Method[rpc.None, counters]{Path: "/node/counters"}
	logMethod      = rpc.Method[logQuery, logPage]{Path: "/node/log"}
)

// Service implements restapi.Observer.
type Service struct {
	Self            ais.NodeID
	Network         rpc.Caller
	Started         time.Time
	Messages        *Ring
	Audit, Requests *auditlog.Log
	Front           atomic.Pointer[httpserver.Server] // nil while the node starts

	recent recorder
}

// Routes returns what other nodes call.
func (s *Service) Routes() []rpc.Route {
	return []rpc.Route{
		countersMethod.Handle(func(context.Context, ais.NodeID, rpc.None) (counters, error) { return s.counters() }),
		logMethod.Handle(func(_ context.Context, _ ais.NodeID, q logQuery) (logPage, error) { return s.log(q) }),
		historyMethod.Handle(func(_ context.Context, _ ais.NodeID, q historyQuery) (history, error) { return s.recent.read(q), nil }),
	}
}

// Counters implements restapi.Observer.
func (s *Service) Counters(ctx context.Context, id ais.NodeID) (out api.NodeCounters, err error) {
	var c counters
	if id == s.Self {
		c, err = s.counters()
	} else {
		c, err = countersMethod.Call(ctx, s.Network, id, rpc.None{})
	}
	out = api.NodeCounters{Started: c.Started, UptimeSeconds: c.UptimeSeconds, Requests: c.Requests, ClientErrors: c.ClientErrors,
		ServerErrors: c.ServerErrors, ReceivedBytes: c.ReceivedBytes, SentBytes: c.SentBytes, LatencySeconds: c.Seconds}
	for _, l := range c.Latency {
		out.Latency = append(out.Latency, api.LatencyBucket(l))
	}
	return out, err
}

// Log implements restapi.Observer.
func (s *Service) Log(ctx context.Context, id ais.NodeID, q api.LogQuery) (out api.LogPage, err error) {
	var page logPage
	if id == s.Self {
		page, err = s.log(logQuery(q))
	} else {
		page, err = logMethod.Call(ctx, s.Network, id, logQuery(q))
	}
	out = api.LogPage{Entries: []api.LogEntry{}, Cursor: page.Cursor, More: page.More, Missed: page.Missed}
	for _, e := range page.Entries {
		out.Entries = append(out.Entries, api.LogEntry(e))
	}
	return out, err
}

func (s *Service) counters() (counters, error) {
	server := s.Front.Load()
	if server == nil {
		return counters{}, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	t := server.Totals(isClientWork)
	c := counters{Started: s.Started.UTC(), UptimeSeconds: time.Since(s.Started).Seconds(), Requests: t.Requests,
		ClientErrors: t.ClientErrors, ServerErrors: t.ServerErrors, ReceivedBytes: t.ReceivedBytes, SentBytes: t.SentBytes, Seconds: t.Seconds}
	for i, n := range t.Latency {
		c.Latency = append(c.Latency, latency{UpToSeconds: httpserver.LatencyBound(i).Seconds(), Requests: n})
	}
	return c, nil
}

// isClientWork leaves out monitoring, redirects (the request comes again) and streams (their duration is no latency).
func isClientWork(operation string) bool {
	switch operation {
	case "Health", "Console", "redirect", "ListenNotification", "ListenBucketNotification":
		return false
	}
	return !admission.IsPoll(operation)
}

func (s *Service) log(q logQuery) (logPage, error) {
	least := slog.LevelDebug
	if q.Severity != "" {
		if err := least.UnmarshalText([]byte(q.Severity)); err != nil {
			return logPage{}, ais.Errorf(ais.Invalid, "severity: %w", err)
		}
	}
	if q.Limit < 1 || q.Limit > api.LogLimitMax {
		q.Limit = api.LogLimitMax
	}
	switch q.Log {
	case api.LogAudit:
		return readRecords(s.Audit, q, least)
	case api.LogRequests:
		return readRecords(s.Requests, q, least)
	}
	page, err := s.Messages.Read(q.Cursor, q.Limit, least)
	out := logPage{Cursor: page.Cursor, More: page.More, Missed: page.Missed}
	for _, e := range page.Entries {
		out.Entries = append(out.Entries, logEntry{Time: e.Time, Severity: severity(e.Level), Message: e.Message, Fields: e.Fields})
	}
	return out, err
}

func readRecords(log *auditlog.Log, q logQuery, least slog.Level) (logPage, error) {
	page, err := log.Read(q.Cursor, q.Limit, least)
	if err != nil && !ais.IsKind(err, ais.Invalid) {
		return logPage{}, ais.Errorf(ais.Unavailable, "read the %s log: %w", q.Log, err)
	}
	out := logPage{Cursor: page.Cursor, More: page.More, Missed: page.Missed}
	for _, e := range page.Entries {
		out.Entries = append(out.Entries, logEntry{Time: e.Time, Severity: severity(e.Severity), Record: e.Line})
	}
	return out, err
}

func severity(level slog.Level) string { return strings.ToLower(level.String()) }
