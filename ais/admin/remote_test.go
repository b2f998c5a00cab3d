package admin

import "testing"

const elsewhere = "192.0.2.7:9"

func TestRemoteHealthChecksGetOnlyAStatus(t *testing.T) {
	for _, test := range []struct {
		ready  bool
		path   string
		status int
		body   string
	}{
		{true, "/healthz", 200, "ok\n"},
		{true, "/readyz", 200, "ok\n"},
		{false, "/healthz", 200, "ok\n"},
		{false, "/readyz", 503, "not ready\n"},
	} {
		s := testServer(Health{ID: "id", PID: 7, Ready: test.ready, Problems: []string{"mountpath /x: disabled"}}, refuse)
		if w := get(s, test.path, elsewhere, "node:8083"); w.Code != test.status || w.Body.String() != test.body {
			t.Errorf("%+v: got %d %q", test, w.Code, w.Body)
		}
	}
}

func TestMetricsTokenOpensOnlyMetrics(t *testing.T) {
	const token = "0123456789abcdef"
	for _, test := range []struct {
		configured, path, authorization string
		status                          int
	}{
		{token, "/metrics", "Bearer " + token, 200},
		{token, "/metrics", "bearer " + token, 200},
		{token, "/metrics", "Bearer " + token + "0", 403},
		{token, "/metrics", "Basic " + token, 403},
		{token, "/metrics", "", 403},
		{"", "/metrics", "Bearer ", 403},
		{token, "/debug/pprof/cmdline", "Bearer " + token, 403},
		{token, "/metrics/../debug/pprof/cmdline", "Bearer " + token, 403},
	} {
		s := testServer(Health{Ready: true}, refuse)
		s.opt.MetricsToken = test.configured
		if w := get(s, test.path, elsewhere, "node:8083", "Authorization", test.authorization); w.Code != test.status {
			t.Errorf("%+v: got %d", test, w.Code)
		}
	}
}

func TestOnlyTheStricterProbeWaitsForRepair(t *testing.T) {
	for _, repaired := range []bool{false, true} {
		s := testServer(Health{Ready: true}, refuse)
		s.opt.Repaired = func() bool { return repaired }
		for _, from := range []string{elsewhere, "127.0.0.1:9"} {
			for path, want := range map[string]bool{"/readyz": true, "/readyz?repaired": repaired} {
				if w := get(s, path, from, "localhost:8083"); (w.Code == 200) != want {
					t.Errorf("%s from %s, repaired %t: got %d", path, from, repaired, w.Code)
				}
			}
		}
	}
}
