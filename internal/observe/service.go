package observe

import (
	"context"
	"log/slog"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api"
	"github.com/ais/ais/front"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/logring"
	"github.com/ais/ais/internal/rpc"
)

var (
	countersMethod = rpc.Method[rpc.None, api.NodeCounters]{Path: "/node/counters", JSON: true}
	logMethod      = rpc.Method[api.LogQuery, api.LogPage]{Path: "/node/log", JSON: true}
)

// Service implements api.Observer.
type Service struct {
	Self            ais.NodeID
	Network         rpc.Caller
	Started         time.Time
	Messages        *logring.Ring
	Audit, Requests *auditlog.Log
	Front           atomic.Pointer[front.Server] // nil while the node starts
}

// Routes returns what other nodes call.
func (s *Service) Routes() []rpc.Route {
	return []rpc.Route{
		countersMethod.Handle(func(context.Context, ais.NodeID, rpc.None) (api.NodeCounters, error) { return s.counters() }),
		logMethod.Handle(func(_ context.Context, _ ais.NodeID, q api.LogQuery) (api.LogPage, error) { return s.log(q) }),
	}
}

// Counters implements api.Observer.
func (s *Service) Counters(ctx context.Context, id ais.NodeID) (api.NodeCounters, error) {
	if id == s.Self {
		return s.counters()
	}
	return countersMethod.Call(ctx, s.Network, id, rpc.None{})
}

// Log implements api.Observer.
func (s *Service) Log(ctx context.Context, id ais.NodeID, q api.LogQuery) (api.LogPage, error) {
	if id == s.Self {
		return s.log(q)
	}
	return logMethod.Call(ctx, s.Network, id, q)
}

func (s *Service) counters() (api.NodeCounters, error) {
	server := s.Front.Load()
	if server == nil {
		return api.NodeCounters{}, ais.Errorf(ais.Unavailable, "the node is starting")
	}
	t := server.Totals(isClientWork)
	c := api.NodeCounters{Started: s.Started.UTC(), UptimeSeconds: time.Since(s.Started).Seconds(), Requests: t.Requests,
		ClientErrors: t.ClientErrors, ServerErrors: t.ServerErrors, ReceivedBytes: t.ReceivedBytes, SentBytes: t.SentBytes, LatencySeconds: t.Seconds}
	for i, n := range t.Latency {
		c.Latency = append(c.Latency, api.LatencyBucket{UpToSeconds: front.LatencyBound(i).Seconds(), Requests: n})
	}
	return c, nil
}

// isClientWork leaves out monitoring, redirects (the request comes again) and streams (their duration is no latency).
func isClientWork(operation string) bool {
	switch operation {
	case "Health", "GET /v1/cluster/performance", "GET /v1/nodes/{node}/log", "redirect",
		"ListenNotification", "ListenBucketNotification", "GET /v1/xactions/{id}/events":
		return false
	}
	return true
}

func (s *Service) log(q api.LogQuery) (api.LogPage, error) {
	least := slog.LevelDebug
	if q.Severity != "" {
		if err := least.UnmarshalText([]byte(q.Severity)); err != nil {
			return api.LogPage{}, ais.Errorf(ais.Invalid, "severity: %w", err)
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
	out := api.LogPage{Entries: []api.LogEntry{}, Cursor: page.Cursor, More: page.More, Missed: page.Missed}
	for _, e := range page.Entries {
		out.Entries = append(out.Entries, api.LogEntry{Time: e.Time, Severity: severity(e.Level), Message: e.Message, Fields: e.Fields})
	}
	return out, err
}

func readRecords(log *auditlog.Log, q api.LogQuery, least slog.Level) (api.LogPage, error) {
	page, err := log.Read(q.Cursor, q.Limit, least)
	if err != nil && !ais.IsKind(err, ais.Invalid) {
		return api.LogPage{}, ais.Errorf(ais.Unavailable, "read the %s log: %w", q.Log, err)
	}
	out := api.LogPage{Entries: []api.LogEntry{}, Cursor: page.Cursor, More: page.More, Missed: page.Missed}
	for _, e := range page.Entries {
		out.Entries = append(out.Entries, api.LogEntry{Time: e.Time, Severity: severity(e.Severity), Record: e.Line})
	}
	return out, err
}

func severity(level slog.Level) string { return strings.ToLower(level.String()) }
