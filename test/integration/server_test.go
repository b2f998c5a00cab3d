package integration

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auth"
)

// layOutServer returns the first node of a fleet as 'ais server' on its folder "volume". It does not start it.
func layOutServer(t *testing.T, flags ...string) (f *fleet, n *node, volume string) {
	f = &fleet{t: t, whole: t, ids: map[*node]string{}}
	n = f.layOut()
	volume = filepath.Join(n.dir, "volume")
	n.command = slices.Concat([]string{"server", volume, "--address", n.address()}, flags)
	n.env = serverVariables(n, rootKey, rootSecret)
	return f, n, volume
}

func serverVariables(n *node, user, password string, more ...string) []string {
	return append([]string{"HOME=" + n.dir, "AIS_ROOT_ACCESS_KEY=", "AIS_ROOT_SECRET_KEY=", "MINIO_ROOT_USER=" + user, "MINIO_ROOT_PASSWORD=" + password}, more...)
}

// startServer waits for the probe that Compose files use. The admin port of a server is not known.
func (n *node) startServer() {
	n.t.Helper()
	n.launch()
	eventually(n.t, readyMax, "the server is ready", func() error {
		if !n.running() {
			n.t.Fatalf("the server has ended (%v):\n%s", n.cmd.ProcessState, n.logTail(40))
		}
		r, err := unsigned(n.t, "GET", n.url()+"/minio/health/ready")
		if err == nil && r.status != http.StatusOK {
			err = fmt.Errorf("probe: %v", r)
		}
		return err
	})
}

// unsigned sends a request without a key. headers are pairs of names and values.
func unsigned(t testing.TB, method, address string, headers ...string) (reply, error) {
	request, err := http.NewRequestWithContext(t.Context(), method, address, nil)
	if err != nil {
		return reply{}, err
	}
	for pair := range slices.Chunk(headers, 2) {
		request.Header.Set(pair[0], pair[1])
	}
	got, err := plain.Do(request)
	if err != nil {
		return reply{}, err
	}
	return readReply(got)
}

func wantUnsigned(t *testing.T, status int, method, address string, headers ...string) reply {
	t.Helper()
	r, err := unsigned(t, method, address, headers...)
	if err != nil || r.status != status {
		t.Errorf("%s %s %q: got %v, error %v, want %d", method, address, headers, r, err, status)
	}
	return r
}

func serverBuckets(t *testing.T, c *raw) string {
	t.Helper()
	var names []string
	for _, m := range regexp.MustCompile(`<Name>(.*?)</Name>`).FindAllSubmatch(c.must(t, call{method: "GET", path: "/"}).body, -1) {
		names = append(names, string(m[1]))
	}
	return strings.Join(names, " ")
}

func TestServer(t *testing.T) {
	t.Parallel()
	events := make(chan string, 16)
	hook := httptest.NewServer(http.HandlerFunc(func(_ http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body) // a short body fails the comparison
		events <- r.Header.Get("Authorization") + " " + string(body)
	}))
	defer hook.Close()
	f, n, volume := layOutServer(t)
	console := "http://" + n.portAddress(1) // which 'ais node' would take for the cluster
	n.command = slices.Concat([]string{"minio", "--console-address", n.portAddress(1)}, n.command)
	n.env = append(n.env, "MINIO_DEFAULT_BUCKETS=site:download,logs", "MINIO_PROMETHEUS_AUTH_TYPE=public", "MINIO_UPDATE=off",
		"MINIO_NOTIFY_WEBHOOK_ENABLE_APP=on", "MINIO_NOTIFY_WEBHOOK_ENDPOINT_APP="+hook.URL, "MINIO_NOTIFY_WEBHOOK_AUTH_TOKEN_APP=sesame")
	for _, folder := range []string{"made/below", "removed", "full"} {
		importOK(t, os.MkdirAll(filepath.Join(volume, folder), 0o755))
	}
	importOK(t, os.WriteFile(filepath.Join(volume, "full", "file"), nil, 0o644))
	n.startServer()
	c := newRaw(n)

	f.run(t, "the buckets exist once the probe passes", func(t *testing.T) {
		if got, want := serverBuckets(t, c), "logs made removed site"; got != want {
			t.Errorf("got buckets %q, want %q", got, want)
		}
		c.put(t, "site", "index.html", []byte("hello"))
		wantUnsigned(t, 200, "GET", n.url()+"/site/index.html")
		wantUnsigned(t, 403, "PUT", n.url()+"/site/index.html")
		wantUnsigned(t, 403, "GET", n.url()+"/logs")
	})
	f.run(t, "the log", func(t *testing.T) {
		eventually(t, hangMax, "the greeting has the console's link", func() error {
			if !strings.Contains(n.logText(), console+"/_console/") {
				return errUnlike
			}
			return nil
		})
		warnings := regexp.MustCompile(`level=(WARN|ERROR).*(ignored|not served).*`).FindAllString(n.logText(), -1)
		if len(warnings) != 2 || !strings.Contains(warnings[0], "MINIO_UPDATE") || !strings.Contains(warnings[1], filepath.Join(volume, "full")) {
			t.Errorf("got %q, want the ignored variable and the folder with files", warnings)
		}
		if log := n.logText(); strings.Contains(log, "secret key") || strings.Contains(log, rootSecret) || strings.Contains(log, "sesame") {
			t.Error("the log has a secret")
		}
		state, err := cluster(t.Context(), n)
		if err != nil || state.State != api.StateOK || len(state.Notes) != 1 || !strings.Contains(state.Notes[0], "on one disk") {
			t.Errorf("got %+v, error %v, want the state ok with one note", state, err)
		}
		if a := state.Nodes[0].Addresses; !strings.HasPrefix(a.Cluster, "127.0.0.1:") || !strings.HasPrefix(a.Gossip, "127.0.0.1:") {
			t.Errorf("got addresses %+v, want loopback", a)
		}
	})
	f.run(t, "the console and the metrics", func(t *testing.T) {
		if r := wantUnsigned(t, 200, "GET", console); !strings.Contains(string(r.body), "<html") {
			t.Errorf("got %v, want the console", r)
		}
		wantUnsigned(t, 403, "GET", n.url())
		behind := newRaw(n)
		behind.url = console
		behind.must(t, call{method: "GET", path: "/v1/cluster"})
		if r := wantUnsigned(t, 200, "GET", n.url()+"/minio/v2/metrics/cluster"); !regexp.MustCompile(`(?s)\nminio_cluster_drive_online_total\S+ 1\n.*"putobject".*ais_build_info`).Match(r.body) {
			t.Errorf("got %v, want metrics", r)
		}
	})
	f.run(t, "a new bucket is like MinIO's", func(t *testing.T) {
		publicRead := http.Header{"X-Amz-Acl": {"public-read"}}
		c.must(t, call{method: "PUT", path: "/fresh", header: publicRead})
		importOK(t, c.rest(t.Context(), "POST", "/v1/buckets", api.BucketCreate{Name: "rest"}, nil))
		for _, bucket := range []string{"/fresh", "/rest", "/made"} {
			c.must(t, call{method: "PUT", path: bucket + "//key", header: publicRead})
			c.must(t, call{method: "GET", path: bucket + "/key"})
			wantUnsigned(t, 403, "GET", n.url()+bucket+"/key")
			wantUnsigned(t, 403, "GET", n.url()+bucket)
			wantUnsigned(t, 200, "OPTIONS", n.url()+bucket+"/key", "Origin", "app://phone", "Access-Control-Request-Method", "PUT")
		}
	})
	f.run(t, "a webhook", func(t *testing.T) {
		c.must(t, call{method: "PUT", path: "/logs", query: url.Values{"notification": {""}}, body: []byte(`<NotificationConfiguration><QueueConfiguration>
			<Queue>arn:minio:sqs::APP:webhook</Queue><Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>`)})
		c.put(t, "logs", "today", nil)
		if got := <-events; !strings.HasPrefix(got, "Bearer sesame ") || !strings.Contains(got, "logs/today") || !strings.Contains(got, `"principalId":"`+rootKey) {
			t.Errorf("got event %q", got)
		}
		c.must(t, call{method: "PUT", path: "/logs", query: url.Values{"notification": {""}}, body: []byte(`<NotificationConfiguration/>`)})
	})
	f.run(t, "a folder that is made later", func(t *testing.T) {
		importOK(t, os.Mkdir(filepath.Join(volume, "late"), 0o755))
		eventually(t, hangMax, "the folder is a bucket", func() error { return c.rest(t.Context(), "GET", "/v1/buckets/late", nil, nil) })
	})
	f.run(t, "a restart with other variables", func(t *testing.T) {
		c.must(t, call{method: "DELETE", path: "/removed"})
		n.kill()
		const user, password = "me@example.com", "pass phrase für ais"
		n.env = serverVariables(n, user, password, "MINIO_BROWSER=off", "MINIO_API_CORS_ALLOW_ORIGIN=https://a.example,https://*.b.example", "MINIO_API_STALE_UPLOADS_EXPIRY=1ms")
		n.startServer()
		if r, err := c.do(t.Context(), call{method: "GET", path: "/"}); err != nil || r.code != "InvalidAccessKeyId" {
			t.Errorf("the former root key: got %v, error %v, want InvalidAccessKeyId", r, err)
		}
		c.key = user
		c.secret = password
		if got := serverBuckets(t, c); strings.Contains(got, "removed") || !strings.Contains(got, "fresh late logs made rest site") {
			t.Errorf("got buckets %q, want all but the removed one", got)
		}
		wantUnsigned(t, 200, "OPTIONS", n.url()+"/made/key", "Origin", "https://www.b.example", "Access-Control-Request-Method", "PUT")
		wantUnsigned(t, 403, "OPTIONS", n.url()+"/made/key", "Origin", "app://phone", "Access-Control-Request-Method", "PUT")
		wantUnsigned(t, 403, "GET", n.url()+"/minio/v2/metrics/cluster")
		for secret, status := range map[string]int{password: 200, "guessed": 403} {
			token := auth.NewToken(auth.Credential{AccessKey: user, Secret: secret}, time.Now().Add(time.Hour))
			wantUnsigned(t, status, "GET", n.url()+"/minio/v2/metrics/cluster", "Authorization", "Bearer "+token)
		}
		if r, _ := unsigned(t, "GET", n.url()+"/_console/"); r.status < 400 {
			t.Errorf("the console is off, but got %v", r)
		}
	})
	f.run(t, "abandoned uploads", func(t *testing.T) {
		uploads := call{method: "POST", path: "/made/large", query: url.Values{"uploads": {""}}}
		c.must(t, uploads)
		eventually(t, hangMax, "the upload is aborted", func() error {
			err := c.rest(t.Context(), "POST", "/v1/xactions", map[string]string{"kind": "expire"}, nil)
			if r := c.must(t, call{method: "GET", path: "/made", query: uploads.query}); strings.Contains(string(r.body), "<Upload>") {
				return fmt.Errorf("it is listed; start of the job: %v", err)
			}
			return nil
		})
	})
}

func TestServerGeneratesARootKeyUntilOneIsSet(t *testing.T) {
	t.Parallel()
	_, n, volume := layOutServer(t, "--quiet")
	n.env = serverVariables(n, "", "")
	n.startServer()
	file := filepath.Join(volume, ".ais.sys", "root-key")
	shown := regexp.MustCompile(`AIS_ACCESS_KEY=(\S+)\s+AIS_SECRET_KEY=(\S+)`).FindStringSubmatch(sourceText(t, file))
	log := n.logText()
	if shown == nil || !strings.Contains(log, file) || strings.Contains(log, shown[2]) || strings.Contains(log, "level=INFO") || strings.Contains(log, "ais is running") {
		t.Fatalf("got output %q, want only the name of the generated key's file", log)
	}
	accepts := func(key, secret string) bool {
		c := newRaw(n)
		c.key = key
		c.secret = secret
		return c.rest(t.Context(), "GET", "/v1/buckets", nil, nil) == nil
	}
	if !accepts(shown[1], shown[2]) || accepts("minioadmin", "minioadmin") {
		t.Error("want the generated key to work, and MinIO's default not to")
	}
	n.stop()
	n.env = serverVariables(n, rootKey, rootSecret)
	n.startServer()
	if accepts(shown[1], shown[2]) || !accepts(rootKey, rootSecret) {
		t.Error("want the key of the environment to replace the generated one")
	}
}

func TestServerBehavesAsMinIOsProcess(t *testing.T) {
	t.Parallel()
	_, n, volume := layOutServer(t, "--quiet")
	host, port, err := net.SplitHostPort(n.address())
	importOK(t, err)
	if host != "127.0.0.1" {
		t.Fatalf("the probe goes to %s, want loopback", host)
	}
	n.command[slices.Index(n.command, n.address())] = "127.0.0.2:" + port
	wait := listenAsSystemd(t, n)
	n.startServer()
	wait()

	// A second server must fail at the lock, before it reads the record.
	importOK(t, os.WriteFile(filepath.Join(volume, ".ais.sys", "takeover.json"), []byte("damaged"), 0o600))
	_, second, _ := layOutServer(t)
	second.command[1] = volume
	second.launch()
	<-second.ended
	wantTexts(t, second.logText(), "another node is running")
}

func TestServerGrowsIntoACluster(t *testing.T) {
	t.Parallel()
	f, first, volume := layOutServer(t)
	first.env = append(first.env, "MINIO_DEFAULT_BUCKETS=photos")
	first.startServer()
	const objects = 20
	for i := range objects {
		newRaw(first).put(t, "photos", fmt.Sprint(i), fmt.Append(nil, "photo ", i))
	}
	first.stop()

	asServer := first.command
	state := filepath.Join(volume, ".ais.sys")
	first.command = []string{"node", "--dir", state, "--listen", first.address()}
	first.start()
	for range 2 {
		n := f.layOut()
		n.env = []string{"AIS_CLUSTER_SECRET_FILE=" + filepath.Join(state, "secret")}
		n.start()
	}
	f.agree(agreeMax)
	f.awaitVoters(hangMax, first, 3)
	f.awaitSettled(hangMax)
	first.stop()
	other := newRaw(f.nodes[1])
	for i := range objects {
		eventually(t, hangMax, "the other nodes serve the object", func() error {
			r, err := other.do(t.Context(), call{method: "GET", path: fmt.Sprint("/photos/", i)})
			if err == nil && string(r.body) != fmt.Sprint("photo ", i) {
				err = fmt.Errorf("got %v", r)
			}
			return err
		})
	}

	first.command = asServer
	first.launch()
	<-first.ended
	if got := first.logTail(5); !strings.Contains(got, "ais node --dir "+state) {
		t.Errorf("a member with ports that its peers cannot reach: got %q, want the command to use", got)
	}
	first.env = append(first.env, "AIS_CLUSTER="+first.portAddress(1), "AIS_GOSSIP="+first.portAddress(2), "AIS_ADMIN="+first.portAddress(3), "MINIO_DEFAULT_BUCKETS=more")
	first.startServer()
	f.agree(agreeMax)
	other.must(t, call{method: "HEAD", path: "/more"})
}
