package integration

import (
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testport"
)

func TestAlertRules(t *testing.T) {
	t.Parallel()
	requireProgram(t, "promtool")
	if err := tool(t.Context(), nil, "promtool", "test", "rules", "../../deploy/monitoring/alerts_test.yml"); err != nil {
		t.Error(err)
	}
	tests := shipped(t, "monitoring/alerts_test.yml", nil)
	for _, rule := range strings.Split(shipped(t, "monitoring/alerts.yml", nil), "- alert: ")[1:] {
		name, _, _ := strings.Cut(rule, "\n")
		if !strings.Contains(tests, `alertname="`+name+`"`) {
			t.Errorf("no unit test makes %s fire", name)
		}
		if !strings.Contains(sourceText(t, "../..", "docs", "guides", "monitor.md"), "`"+name+"`") {
			t.Errorf("docs/guides/monitor.md does not list %s", name)
		}
		if !strings.Contains(rule, "description: ") || !strings.Contains(rule, "severity: ") {
			t.Errorf("%s needs a severity, and a description with the next step", name)
		}
	}
}

func TestDashboardShowsBucketsAndPools(t *testing.T) {
	t.Parallel()
	queries := strings.Join(dashboardQueries(t), "\n")
	for _, metric := range []string{"bucket_bytes", "bucket_quota_bytes", "bucket_quota_objects", "pool_free_bytes", "bucket_replication_lag_seconds"} {
		if !strings.Contains(queries, "ais_"+metric+"{") {
			t.Errorf("no panel shows ais_%s", metric)
		}
	}
}

// prometheusServer is the address of a running Prometheus.
type prometheusServer string

// series is one result of an instant query.
type series struct {
	Metric map[string]string
	Value  [2]any
}

func (p prometheusServer) get(path string, data any) error {
	response, err := plain.Get(string(p) + "/api/v1/" + path)
	if err != nil {
		return err
	}
	r, err := readReply(response)
	if err != nil || r.status != http.StatusOK {
		return fmt.Errorf("got %v: %w", r, err)
	}
	return json.Unmarshal(r.body, &struct{ Data any }{data})
}

// await waits until a query returns a number, from a job if one is named. It calls load before each attempt.
func (p prometheusServer) await(t *testing.T, query, job string, load func()) {
	t.Helper()
	eventually(t, hangMax, query+" returns data", func() error {
		var data struct{ Result []series }
		if err := p.get("query?query="+url.QueryEscape(query), &data); err != nil {
			return err
		}
		if !slices.ContainsFunc(data.Result, func(s series) bool { return s.Value[1] != "NaN" && (job == "" || s.Metric["job"] == job) }) {
			load()
			return fmt.Errorf("got %v", data.Result)
		}
		return nil
	})
}

// startPrometheus runs deploy/monitoring/prometheus.yml with the job ais, and a copy of that job named ais-remote.
func startPrometheus(t *testing.T, targets []string, remote, token string) prometheusServer {
	rules, err := filepath.Abs("../../deploy/monitoring/alerts.yml")
	if err != nil {
		t.Fatal(err)
	}
	text := shipped(t, "monitoring/prometheus.yml", map[string]string{"15s": "5s", "- alerts.yml": "- " + rules, "/etc/prometheus/ais-token": config(t, token+"\n")})
	_, job, _ := strings.Cut(text, "scrape_configs:\n")
	for i, target := range targets {
		text = strings.Replace(text, fmt.Sprintf("10.0.0.%d:8083", i+1), target, 1)
	}
	text += regexp.MustCompile(`10\.0\.0\.\d:8083`).ReplaceAllString(strings.Replace(job, "job_name: ais", "job_name: ais-remote", 1), remote)
	if strings.Contains(text, "10.0.0.") {
		t.Fatalf("an example address is left in:\n%s", text)
	}
	address := fmt.Sprint("127.0.0.1:", testport.Take(t, 1))
	startDaemon(t, "prometheus", "--config.file", config(t, text), "--storage.tsdb.path", t.TempDir(), "--web.listen-address", address)
	return prometheusServer("http://" + address)
}

// TestMonitoring has a real Prometheus scrape `ais dev`, and a node with TLS that demands the metrics token.
func TestMonitoring(t *testing.T) {
	t.Parallel()
	const token = "token-of-some-length"
	requireProgram(t, "prometheus")
	capacityDir := t.TempDir() // is removed after the cluster has stopped
	var dev struct {
		Nodes []struct{ Ports struct{ Public, Admin int } }
	}
	if err := json.Unmarshal([]byte(sourceText(t, startDevCluster(t, program), "cluster.json")), &dev); err != nil {
		t.Fatal(err)
	}
	var targets []string
	for _, n := range dev.Nodes {
		targets = append(targets, "127.0.0.1:"+strconv.Itoa(n.Ports.Admin))
	}
	certificate := newTestCertificate(t)
	secure := startNode(t, "--tls-cert", config(t, certificate.cert), "--tls-key", config(t, certificate.key), "--metrics-token-file", config(t, token))
	// The proxy adds X-Forwarded-For, so the node treats Prometheus as remote.
	remote := httptest.NewServer(httputil.NewSingleHostReverseProxy(&url.URL{Scheme: "http", Host: secure.portAddress(3)}))
	defer remote.Close()
	p := startPrometheus(t, targets, remote.Listener.Addr().String(), token)

	// The metrics of buckets, quotas, expected writes, replications, archives, webhooks, pools and status classes exist once there is one of each.
	c := newRaw(&node{t: t, port: dev.Nodes[0].Ports.Public})
	hook := httptest.NewServer(http.HandlerFunc(func(http.ResponseWriter, *http.Request) {}))
	defer hook.Close()
	c.makeBucket(t, "watched")
	c.want(t, 200, "", `PATCH /v1/config {"notify.webhooks":"hook=`+hook.URL+`"}`)
	eventually(t, hangMax, "the webhook is accepted", func() error {
		if got := c.ask(t, "watched", `PUT /@?notification <NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::hook:webhook</Queue>`+
			`<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>`); got.status != 200 {
			return fmt.Errorf("got %v", got)
		}
		return nil
	})
	c.makeBucket(t, "source")
	c.makeBucket(t, "copy")
	c.makeBucket(t, "cold")
	eventually(t, hangMax, "the cluster accepts remotes", func() error {
		self := api.RemoteCreate{Name: "self", URL: fmt.Sprint("http://127.0.0.1:", dev.Nodes[0].Ports.Public), AccessKey: rootKey, SecretKey: rootSecret, Force: true}
		return c.rest(t.Context(), "POST", "/v1/remotes", self, nil)
	})
	c.want(t, 200, "", `PATCH /v1/buckets/source {"replicate":"self/copy"}`)
	c.want(t, 200, "", `PATCH /v1/buckets/watched {"archive":"self/cold"}`)
	c.want(t, 200, "", `PATCH /v1/buckets/watched {"quota_bytes":1000000,"quota_objects":1000,"expect_write":"26h"}`)
	var state api.Cluster
	importOK(t, c.rest(t.Context(), "GET", "/v1/cluster", nil, &state))
	capacity := api.MountpathChange{Path: capacityDir, Pool: api.PoolCapacity}
	importOK(t, c.rest(t.Context(), "POST", "/v1/nodes/"+state.Nodes[0].ID+"/mountpaths/attach", capacity, nil))
	c.want(t, 501, "watched", "GET /@?analytics")
	c.want(t, 200, "watched", "PUT /@/key text")
	load := func() { c.want(t, 200, "watched", "HEAD /@/key") }

	p.await(t, `count(up{job="ais"} == 1) == 3`, "", func() {})
	p.await(t, fmt.Sprintf(`ais_certificate_expiry_timestamp_seconds{certificate="public"} == %d`, certificate.leaf.NotAfter.Unix()), "ais-remote", load)
	for _, query := range dashboardQueries(t) {
		p.await(t, query, "", load)
	}
	for _, query := range alertQueries(t, p) {
		for _, selector := range regexp.MustCompile(`\b(ais_\w+|up)\b(\{[^}]*\})?`).FindAllString(query, -1) {
			p.await(t, selector, "ais", load)
		}
	}
}

// dashboardQueries returns the queries of all panels and variables, as Grafana would send them.
func dashboardQueries(t *testing.T) (queries []string) {
	var dashboard struct {
		Templating struct {
			List []struct{ Type, Query string }
		}
		Panels []struct {
			Type, Title string
			Targets     []struct{ Expr string }
		}
	}
	text := shipped(t, "monitoring/dashboard.json", map[string]string{"$job": "ais", "$instance": ".*", "$__rate_interval": "1m"})
	if err := json.Unmarshal([]byte(text), &dashboard); err != nil || len(dashboard.Panels) == 0 {
		t.Fatalf("the dashboard has no panels: %v", err)
	}
	for _, v := range dashboard.Templating.List {
		if v.Type == "query" {
			queries = append(queries, regexp.MustCompile(`^label_values\((.*), (\w+)\)$`).ReplaceAllString(v.Query, `count by ($2) ($1)`))
		}
	}
	for _, panel := range dashboard.Panels {
		if panel.Type != "row" && len(panel.Targets) == 0 {
			t.Errorf("panel %q has no query", panel.Title)
		}
		for _, target := range panel.Targets {
			queries = append(queries, target.Expr)
		}
	}
	return queries
}

// alertQueries returns the expressions of all alerts, once Prometheus has evaluated each without an error.
func alertQueries(t *testing.T, p prometheusServer) (queries []string) {
	eventually(t, hangMax, "all alerts are evaluated", func() error {
		var data struct {
			Groups []struct {
				Rules []struct{ Name, Query, Health, LastError string }
			}
		}
		if err := p.get("rules", &data); err != nil {
			return err
		}
		queries = nil
		for _, group := range data.Groups {
			for _, rule := range group.Rules {
				if queries = append(queries, rule.Query); rule.Health != "ok" {
					return fmt.Errorf("%s: %s %s", rule.Name, rule.Health, rule.LastError)
				}
			}
		}
		if len(queries) == 0 {
			return os.ErrNotExist
		}
		return nil
	})
	return queries
}
