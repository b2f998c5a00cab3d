package integration

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha1"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"mime/multipart"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/proxy/restapi"
)

// auditedCall is a request in the notation of raw.ask, with what the logs must say of it.
type auditedCall struct {
	operation, request string
	headers            []string
	administrative     bool
}

// everyOperation has a request for each row of the REST and S3 routing tables.
func everyOperation(t *testing.T, node string) (calls []auditedCall) {
	fill := strings.NewReplacer("{bucket}", "@", "{name}", "a/key", "{node}", node, "{verb}", "attach")
	for _, route := range restapi.Routes() {
		request := regexp.MustCompile(`\{\w+\}`).ReplaceAllString(fill.Replace(route), "none")
		read := strings.HasPrefix(route, "GET") || strings.HasPrefix(route, "HEAD") || route == "POST /v1/batch"
		receipt := route == "POST /v1/buckets/{bucket}/pairing" // another site sends one with each page of its changes
		calls = append(calls, auditedCall{operation: route, request: request,
			administrative: !read && !receipt && !strings.HasSuffix(route, "/{bucket}/{name}") || route == "GET /v1/cluster/export"})
	}
	source := sourceText(t, "../..", "proxy/s3", "route.go")
	rows := regexp.MustCompile(`\{name: "(\w+)", method: method(\w+), on: on(\w+)(?:, sub: "([\w-]+)")?(, copies: true)?`).FindAllStringSubmatch(source, -1)
	if len(rows) < 80 || len(rows) != strings.Count(source, "{name: ") {
		t.Fatalf("found %d of %d S3 operations", len(rows), strings.Count(source, "{name: "))
	}
	for _, row := range rows {
		name, method, on, sub := row[1], strings.ToUpper(row[2]), row[3], row[4]
		if sub == "uploadId" {
			sub = "uploadId=1&partNumber=1"
		}
		c := auditedCall{operation: name, request: method + " " + map[string]string{"Service": "/", "Bucket": "/@", "Object": "/@/a/key"}[on] + "?" + sub,
			administrative: method != "GET" && method != "HEAD" && on != "Object" && name != "PostObject" && name != "DeleteObjects"}
		if row[5] != "" {
			c.headers = []string{"X-Amz-Copy-Source", "/audited/source"}
		}
		calls = append(calls, c)
	}
	return calls
}

// auditFiles returns the text of a node's audit log and request log.
func auditFiles(t *testing.T, n *node) (texts [2]string) {
	for i, name := range []string{"audit.jsonl", "requests.jsonl"} {
		b, err := os.ReadFile(filepath.Join(n.dir, "data", "audit-log", name))
		if err != nil && !os.IsNotExist(err) {
			t.Fatal(err)
		}
		texts[i] = string(b[:bytes.LastIndexByte(b, '\n')+1])
	}
	return texts
}

// auditRecords returns the lines of both logs that contain a text.
func auditRecords(t *testing.T, n *node, text string) (records []auditlog.Record) {
	for i, file := range auditFiles(t, n) {
		for line := range strings.Lines(file) {
			if !strings.Contains(line, text) {
				continue
			}
			r := auditlog.Record{Administrative: i == 0}
			if err := json.Unmarshal([]byte(line), &r); err != nil {
				t.Fatalf("%s: %v", line, err)
			}
			records = append(records, r)
		}
	}
	return records
}

// awaitRecord returns the line of the request that had a user agent. Attempts that got 503 have lines of their own.
func awaitRecord(t *testing.T, n *node, agent string) auditlog.Record {
	t.Helper()
	var records []auditlog.Record
	eventually(t, hangMax, "the line of "+agent, func() error {
		records = slices.DeleteFunc(auditRecords(t, n, `"user_agent":"`+agent+`"`), func(r auditlog.Record) bool { return r.Status == 503 })
		if len(records) == 0 {
			return os.ErrNotExist
		}
		return nil
	})
	return records[0]
}

func TestAuditLog(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1, "--roles", "proxy")
	gateway := f.addTarget()
	home, root := f.nodes[1], newRaw(gateway)
	root.makeBucket(t, "audited")
	nobody := newPerson(t, root, home, "nobody", "")
	f.set(map[string]string{"audit_log.requests": "true", "net.trusted_proxies": "127.0.0.1/32"})
	f.everywhere(agreeMax, "requests are logged", func(n *node) error {
		newRaw(n).want(t, 200, "", "GET /", "User-Agent", "warm")
		if len(auditRecords(t, n, `"warm"`)) == 0 {
			return os.ErrNotExist
		}
		return nil
	})

	t.Run("every operation, refused", func(t *testing.T) {
		for i, c := range everyOperation(t, f.id(home)) {
			agent := fmt.Sprint("case-walk-", i)
			got := nobody.ask(t, "audited", c.request, append(c.headers, "User-Agent", agent, "X-Forwarded-For", "192.0.2.9")...)
			r := awaitRecord(t, gateway, agent)
			if r.Operation != c.operation || r.Administrative != c.administrative || r.User != "nobody" || r.AccessKey != "nobodykey" ||
				r.Status != got.status || got.code != "" && r.Error != got.code || r.SourceIP != "192.0.2.9" || r.ProxyIP != "127.0.0.1" ||
				r.Node != f.id(gateway) || strings.Contains(c.request, "@") && r.Bucket != "audited" || strings.Contains(c.request, "a/key") && r.Key != "a/key" ||
				r.API == "s3" && r.RequestID != got.header.Get("X-Amz-Request-Id") {
				t.Errorf("%+v, answered %v: logged as %+v", c, got, r)
			}
			refused := slices.ContainsFunc(r.Checks, func(c auditlog.Check) bool { return !c.Allowed })
			if got.status == http.StatusForbidden && !refused {
				t.Errorf("%+v, answered %v: no refused check in %+v", c, got, r.Checks)
			}
		}
	})
	t.Run("details without secrets", func(t *testing.T) { auditDetails(t, gateway, home) })
	t.Run("one line per request", func(t *testing.T) {
		seen := map[string]bool{}
		for _, r := range auditRecords(t, gateway, `"case-`) {
			if seen[r.RequestID] || seen[r.UserAgent] {
				t.Errorf("a second line: %+v", r)
			}
			seen[r.RequestID], seen[r.UserAgent] = true, r.Status != 503
		}
		if records := auditRecords(t, home, `"case-`); len(records) > 0 {
			t.Errorf("the node that requests were forwarded to logged %+v", records)
		}
	})
	t.Run("commands through another node", func(t *testing.T) {
		wantCLI(t, home, " INFO  ready ", "show", "log", f.id(gateway), "-n", "1000")
		wantCLI(t, home, `"operation":"PutBucketPolicy"`, "show", "log", "--audit", "--severity", "warn", "--json", "-n", "1000")
		wantCLI(t, home, "PutObject /audited/key", "show", "log", "--requests", "-n", "1000")
		wantCLI(t, home, "TOTAL", "show", "performance", "--interval", "10ms")
		eventually(t, hangMax, "the gateway's counters show the refusals", func() error {
			var p api.Performance
			err := newRaw(home).rest(t.Context(), "GET", "/v1/cluster/performance", nil, &p)
			if !slices.ContainsFunc(p.Nodes, func(c api.NodeCounters) bool {
				return c.Node == f.id(gateway) && c.ClientErrors > 80 && c.SentBytes > 0
			}) {
				return fmt.Errorf("got %+v: %w", p, err)
			}
			return nil
		})
		nobody.want(t, 403, "", "GET /v1/cluster/performance")
		nobody.want(t, 403, f.id(home), "GET /v1/nodes/@/log")
	})
}

func auditDetails(t *testing.T, gateway, home *node) {
	root, count := newRaw(gateway), 0
	secrets := []string{rootSecret, "nobody-secret", "Signature=", "hunter2"}
	// check sends a request and looks for texts in its line.
	check := func(c *raw, status int, request string, headers []string, texts ...string) reply {
		t.Helper()
		count++
		agent := fmt.Sprint("case-detail-", count)
		got := c.want(t, status, "audited", request, append(headers, "User-Agent", agent)...)
		wantInRecord(t, awaitRecord(t, gateway, agent), texts...)
		return got
	}
	check(root, 200, "PUT /@/key hunter2", nil, `"operation":"PutObject"`, `"received_bytes":7`, `"user":"root"`)
	check(root, 200, "PUT /@/sealed x", []string{"X-Amz-Server-Side-Encryption-Customer-Algorithm", "AES256",
		"X-Amz-Server-Side-Encryption-Customer-Key", "MDEyMzQ1Njc4OWFiY2RlZjAxMjM0NTY3ODlhYmNkZWY=",
		"X-Amz-Server-Side-Encryption-Customer-Key-Md5", "hRasmdxgYDKV3nvbahU1MA=="}, `"auth":"header"`)
	check(root, 200, "POST /@?delete <Delete><Object><Key>sealed</Key></Object></Delete>", nil, `"deleted":["sealed"]`)
	const read = `{"action":"s3:GetObject","bucket":"audited","allowed":true,"by":"the rights of root","keys":["key"]}`
	for _, request := range []string{"GET /@/key", "GET /v1/objects/@/key?redirect=false", "GET /v1/buckets/@/zip?prefix=",
		`POST /v1/batch {"entries":[{"bucket":"audited","key":"key"}]}`} {
		if got := check(root, 200, request, nil, read); got.header.Get("Ais-Audit") != "" {
			t.Errorf("%s: the client got the report of the serving node", request)
		}
	}
	check(root, 200, "PUT /@/copy", []string{"X-Amz-Copy-Source", "/audited/key"}, read, `"keys":["copy"]`)
	check(root, 200, `DELETE /v1/buckets/@?provider=ais {"action":"delete-listrange","value":{"objnames":["copy"]}}`, nil,
		`"action":"s3:DeleteObject"`, `"deleted":["copy"]`)
	check(root, 200, enableVersions, nil, "Enabled")
	check(root, 200, `PATCH /v1/config {"notify.webhooks":"hook=http://`+home.portAddress(3)+`/?token=hunter2","jobs.tasks":"3"}`, nil, `"jobs.tasks":"3"`, "[redacted]")
	check(root, 201, `POST /v1/users {"name":"ann","access_key":"annkey","secret_key":"hunter2-hunter2"}`, nil, `"name":"ann"`)
	var key api.AccessKey
	var token api.Token
	if json.Unmarshal(check(root, 201, `POST /v1/keys {"user":"root"}`, nil, `"reply":{"access_key":"`).body, &key) != nil ||
		json.Unmarshal(check(root, 201, "POST /v1/tokens", nil, `"user":"root"`).body, &token) != nil {
		t.Fatal("malformed reply")
	}
	other := *root
	other.key, other.secret = key.AccessKey, key.SecretKey
	check(&other, 204, "DELETE /v1/keys/"+key.AccessKey, nil, `"user":"root"`)
	other.key, other.secret = rootKey, "wrong"
	check(&other, 403, "DELETE /v1/buckets/@?force=true", nil, `"auth":"failed","access_key":"`+rootKey, `"force":"true"`, `"error":"Denied"`)
	other.key = rootSecret[:11] + "hunter2" // as if the key and the secret were swapped
	check(&other, 403, "DELETE /@", nil, `"auth":"failed"`)
	issued := string(check(root, 200, "POST / Action=AssumeRole&RoleSessionName=job", nil, `"user":"root"`).body)
	other.key, other.secret = between(issued, "<AccessKeyId>", "<"), between(issued, "<SecretAccessKey>", "<")
	session := between(issued, "<SessionToken>", "<")
	check(&other, 200, "GET /@/key", []string{"X-Amz-Security-Token", session}, `"access_key":"`+rootKey+`","session":"job"`)

	signature := postSignedForm(t, gateway, "case-form")
	wantInRecord(t, awaitRecord(t, gateway, "case-form"), `"auth":"form","user":"root"`, `"key":"posted"`)

	files := auditFiles(t, gateway)
	for _, secret := range append(secrets, "MDEyMzQ1", key.SecretKey, token.Token, other.secret, session, signature) {
		if strings.Contains(files[0]+files[1], secret) {
			t.Errorf("the logs contain %q", secret)
		}
	}
}

func wantInRecord(t *testing.T, r auditlog.Record, texts ...string) {
	t.Helper()
	line, err := json.Marshal(r)
	for _, text := range texts {
		if err != nil || !strings.Contains(string(line), text) {
			t.Errorf("got %s, %v, want %s in it", line, err, text)
		}
	}
}

// postSignedForm uploads an object as a browser does, and returns the signature.
func postSignedForm(t *testing.T, n *node, agent string) string {
	policy := base64.StdEncoding.EncodeToString([]byte(`{"expiration":"2999-01-01T00:00:00Z","conditions":[{"bucket":"audited"},{"key":"posted"}]}`))
	mac := hmac.New(sha1.New, []byte(rootSecret))
	mac.Write([]byte(policy))
	signature := base64.StdEncoding.EncodeToString(mac.Sum(nil))
	var body bytes.Buffer
	form := multipart.NewWriter(&body)
	for _, field := range [][2]string{{"key", "posted"}, {"AWSAccessKeyId", rootKey}, {"policy", policy}, {"signature", signature}, {"file", "x"}} {
		_ = form.WriteField(field[0], field[1]) // writes to memory
	}
	_ = form.Close()
	eventually(t, hangMax, "the form is accepted", func() error {
		r, err := http.NewRequestWithContext(t.Context(), "POST", n.url()+"/audited", bytes.NewReader(body.Bytes()))
		if err != nil {
			return err
		}
		r.Header = http.Header{"Content-Type": {form.FormDataContentType()}, "User-Agent": {agent}}
		response, err := plain.Do(r)
		if err != nil {
			return err
		}
		got, err := readReply(response)
		if err == nil && got.status == http.StatusServiceUnavailable {
			return fmt.Errorf("got %v", got)
		}
		if got.status != http.StatusNoContent {
			t.Fatalf("form: got %v, %v", got, err)
		}
		return err
	})
	return signature
}
