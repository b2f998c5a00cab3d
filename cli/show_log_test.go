package cli

import (
	"bytes"
	"context"
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"strings"
	"sync/atomic"
	"testing"
	"time"
	"unicode"

	api "github.com/ais/ais/api/client"
)

// runOnTwoNodes runs a command against a server that has the nodes aa and bb, and answers all else by reply.
func runOnTwoNodes(ctx context.Context, reply func(*http.Request) any, args ...string) (stdout, stderr string, code int) {
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var body any = api.Cluster{Nodes: []api.Node{{ID: "aa"}, {ID: "bb"}}}
		if r.URL.Path != "/v1/cluster" {
			body = reply(r)
		}
		if status, ok := body.(int); ok {
			w.WriteHeader(status)
			return
		}
		_ = json.NewEncoder(w).Encode(body) // the command may have left
	}))
	defer server.Close()
	env := map[string]string{"AIS_ENDPOINT": server.URL, "AIS_ACCESS_KEY": "key", "AIS_SECRET_KEY": "secret"}
	var out, errs bytes.Buffer
	code = Run(ctx, Surroundings{Stdout: &out, Stderr: &errs, Getenv: func(name string) string { return env[name] }}, args)
	return out.String(), errs.String(), code
}

func TestShowLogMergesNodesAndEscapes(t *testing.T) {
	const hostile = "\x1b[2J\u009b\u202e\n"
	record, err := json.Marshal(map[string]any{"operation": "PutObject", "path": hostile, "user": hostile, "body": map[string]string{"name": hostile}})
	if err != nil {
		t.Fatal(err)
	}
	reply := func(r *http.Request) any {
		if strings.Contains(r.URL.Path, "bb") {
			return api.LogPage{Entries: []api.LogEntry{{Time: time.Unix(2, 0), Record: record}}}
		}
		return api.LogPage{Entries: []api.LogEntry{{Time: time.Unix(1, 0), Message: "too old"},
			{Time: time.Unix(3, 0), Message: "newest" + hostile, Fields: map[string]string{hostile: hostile}}}}
	}
	for _, format := range []string{"--json=false", "--json"} {
		out, errs, code := runOnTwoNodes(t.Context(), reply, "show", "log", "-n", "2", format)
		lines := strings.Split(strings.TrimSuffix(out, "\n"), "\n")
		if code != 0 || len(lines) != 2 || !strings.Contains(lines[0], "PutObject") || !strings.Contains(lines[1], "newest") {
			t.Fatalf("%s: got %d %q %q", format, code, out, errs)
		}
		if strings.ContainsFunc(lines[0]+lines[1], func(c rune) bool { return !unicode.IsPrint(c) }) {
			t.Errorf("%s: control characters in %q", format, out)
		}
	}
}

func TestShowLogFollowsPastAFailedNode(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	out, errs, code := runOnTwoNodes(ctx, func(r *http.Request) any {
		switch cursor := r.URL.Query().Get("cursor"); {
		case strings.Contains(r.URL.Path, "bb"):
			return http.StatusNotFound
		case cursor == "":
			return api.LogPage{Cursor: "1", Entries: []api.LogEntry{{Message: "old"}}}
		case cursor == "1":
			return api.LogPage{Cursor: "2", Entries: []api.LogEntry{{Message: "new"}}, More: true, Missed: true}
		}
		interrupt()
		return api.LogPage{}
	}, "show", "log", "-f", "-n", "0")
	if code != 0 || strings.Count(out, "\n") != 1 || !strings.Contains(out, "new") ||
		strings.Count(errs, "node bb") != 1 || !strings.Contains(errs, "no longer available") {
		t.Errorf("got %d %q %q", code, out, errs)
	}
}

func TestShowPerformance(t *testing.T) {
	counters := func(node string, started int64, n uint64) api.NodeCounters {
		return api.NodeCounters{Node: node, Started: time.Unix(started, 0), UptimeSeconds: float64(2 * n), Requests: 100 * n, ClientErrors: 3 * n,
			ServerErrors: n, ReceivedBytes: n << 21, SentBytes: n << 11, LatencySeconds: float64(n),
			Latency: []api.LatencyBucket{{UpToSeconds: 0.008, Requests: 80 * n}, {UpToSeconds: 0.016, Requests: 20 * n}}}
	}
	ctx, interrupt := context.WithCancel(t.Context())
	defer interrupt()
	var samples atomic.Uint64
	out, errs, code := runOnTwoNodes(ctx, func(*http.Request) any {
		n := samples.Add(1)
		if n == 4 {
			interrupt()
		}
		return api.Performance{Nodes: []api.NodeCounters{counters("aa", 1, n), counters("bb", int64(min(n, 2)), n)}}
	}, "show", "performance", "--interval", "1ms", "--refresh", "--no-headers")
	const one = " 50.0 1MiB 1KiB 10.00ms 5.00ms 15.60ms 3 1 "
	want := "aa" + one + "bb - - - - - - - - TOTAL" + one + "aa" + one + "bb" + one + "TOTAL 100.0 2MiB 2KiB 10.00ms 5.00ms 15.60ms 6 2"
	if got := strings.Join(strings.Fields(out), " "); code != 0 || got != want || !strings.Contains(errs, "node bb: it was restarted") {
		t.Errorf("got %d %q %q, want %q", code, got, errs, want)
	}
}
