package restapi_test

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/restapi"
)

func startUpgraded(t *testing.T) *service {
	s := start(t)
	if _, _, err := s.state.Propose(t.Context(), control.ClusterLevel{Level: control.Level}); err != nil {
		t.Fatal(err)
	}
	return s
}

// sendAsTyped is raw without the check against the OpenAPI schemas, which give only canonical spellings.
func (s *service) sendAsTyped(t *testing.T, method, target, body string) (int, string) {
	r, err := http.NewRequestWithContext(t.Context(), method, s.endpoint+target, strings.NewReader(body))
	if err != nil {
		t.Fatal(err)
	}
	if err := auth.NewSigner(auth.Credential{AccessKey: rootKey, Secret: rootSecret}, "us-east-1").SignHTTP(r, auth.UnsignedPayload, time.Now()); err != nil {
		t.Fatal(err)
	}
	resp, err := s.http.under.RoundTrip(r)
	if err != nil {
		t.Fatal(err)
	}
	b, err := io.ReadAll(resp.Body)
	if err := errors.Join(err, resp.Body.Close()); err != nil {
		t.Fatal(err)
	}
	return resp.StatusCode, string(b)
}

func TestBodiesAsPeopleWriteThem(t *testing.T) {
	s := startUpgraded(t)
	if status, _, body := s.raw(t, "PATCH", "/v1/config", `{"rebalance.enabled": false, "jobs.tasks": 3, "jobs.cpus": null}`, nil); status != 200 {
		t.Errorf("JSON values in the configuration: got %d %s", status, body)
	}
	const document = "{\r\n\"Statement\": {\"Effect\": \"Allow\", \"Action\": \"s3:GetObject\", \"Resource\": \"*\"}\r\n}"
	for _, c := range []struct {
		request, body string
		status        int
		says          string
	}{
		{"PATCH /v1/config", `{"inspect.period": "7d"}`, 200, `"value":"168h"`},
		{"PATCH /v1/config", `{"rebalance": {"enabled": false}}`, 400, "under the full key"},
		{"PATCH /v1/config", `{"inspect.period": 7}`, 400, "lacks a unit"},
		{"PATCH /v1/config", `{"jobs.task": null}`, 400, `did you mean \"jobs.tasks\"`},
		{"POST /v1/buckets", "\ufeff{\"name\": \"bucket\",\r\n\"policy\": \"Copies = 3\"}\r\n", 201, `"policy":"copies=3"`},
		{"POST /v1/buckets", "{\n\"name\": \"other\",\n}", 400, "line 3, column 1: invalid character"},
		{"POST /v1/buckets", `{"name": "other", "minCopies": 1}`, 400, `did you mean \"min_copies\"`},
		{"POST /v1/buckets", `{"min_copies": "1"}`, 400, `line 1, column 18: field \"min_copies\" must be a whole number, not string`},
		{"PATCH /v1/buckets/bucket", `{"versioning": "True", "object_lock": "GOVERNANCE 30d"}`, 200, "governance 30 days"},
		{"PATCH /v1/buckets/bucket", `{"versioning": "Enabled", "object_lock": "compliance 1 year"}`, 200, "compliance 1 years"},
		{"PATCH /v1/buckets/bucket", `{"versioning": "no"}`, 400, "enabled or suspended"},
		{"GET /v1/buckets/bucket/objects?versions=Yes", "", 200, ""},
		{"GET /v1/xactions?candidates=perhaps", "", 400, "true or false"},
		{"PUT /v1/policies/p", "\ufeff" + document, 200, "s3:GetObject"},
		{"PUT /v1/policies/p", document + ",", 400, "line 3, column 2"},
		{"PUT /v1/policies/p", strings.Replace(document, "Allow", "ALLOW", 1), 400, `ALLOW (in statement 1; write \"Allow\" or`},
		{"PUT /v1/policies/p", `{"Version": "17.10.2012"}`, 400, "2012-10-17"},
		{"POST /v1/tokens", `{"life": "10 minutes"}`, 201, "token"},
		{"POST /v1/xactions", `{"kind": "vaccum"}`, 400, `did you mean \"vacuum\"`},
		{"POST /v1/xactions", `{"kind": "vacuum", "parameters": {"traget": "x"}}`, 400, `did you mean \"target\"`},
	} {
		method, target, _ := strings.Cut(c.request, " ")
		if status, body := s.sendAsTyped(t, method, target, c.body); status != c.status || !strings.Contains(body, c.says) {
			t.Errorf("%s %s: got %d %.300s, want %d with %s", c.request, c.body, status, body, c.status, c.says)
		}
	}
	if c := s.state.View().Config(); c.Get(control.RebalanceEnabled).Bool() || c.Get(control.JobsTasks).Int() != 3 {
		t.Error("the JSON boolean and number were not stored")
	}
}

func TestEmptyPatchChangesNothing(t *testing.T) {
	s := startUpgraded(t)
	node := s.state.View().Map().Nodes()[0].ID.String()
	for _, step := range [][3]string{
		{"POST", "/v1/buckets", `{"name": "bucket", "policy": "copies=3", "min_copies": 2}`},
		{"POST", "/v1/users", `{"name": "alice", "access_key": "ALICEKEY", "secret_key": "alice-secret-key"}`},
		{"PATCH", "/v1/keys/ALICEKEY", `{"disabled": true}`},
		{"POST", "/v1/devices", `{"name": "vm", "size": 512}`},
		{"POST", "/v1/remotes", remoteBody + "}"},
	} {
		if status, _, body := s.raw(t, step[0], step[1], step[2], nil); status >= 300 {
			t.Fatalf("%v: got %d %s", step, status, body)
		}
	}
	names := strings.NewReplacer("{device}", "vm", "{node}", node, "{bucket}", "bucket", "{user}", "alice", "{key}", "ALICEKEY", "{remote}", "old")
	for _, route := range append(restapi.Routes(), "PATCH /v1/users/root") {
		method, path, _ := strings.Cut(route, " ")
		if method != http.MethodPatch {
			continue
		}
		before := s.state.View()
		if status, _, body := s.raw(t, method, names.Replace(path), "{}", nil); status != 200 {
			t.Errorf("%s: got %d %s", route, status, body)
		}
		if s.state.View() != before {
			t.Errorf("%s with {} changed the control state", route)
		}
	}
	if k, _ := s.state.View().Key("ALICEKEY"); !k.Disabled {
		t.Error("the key is enabled again")
	}
}

func TestJobFiltersRefuseUnknownValues(t *testing.T) {
	s := startUpgraded(t)
	if _, _, err := s.state.Propose(t.Context(), control.XactionCreate{Xaction: control.Xaction{ID: "x", Kind: "future", Created: 1}}); err != nil {
		t.Fatal(err)
	}
	for query, want := range map[string]struct {
		status int
		says   string
	}{
		"kind=nope":   {400, "use one of archive, archive-clean, archive-inspect, audit, bulk, convert"},
		"state=nope":  {400, "use one of active, pending, assigned, running, completed, failed, aborted, stuck, duplicate"},
		"kind=vacuum": {200, `"xactions":[]`},
		"kind=future": {200, `"kind":"future"`},
	} {
		if status, body := s.sendAsTyped(t, "GET", "/v1/xactions?"+query, ""); status != want.status || !strings.Contains(body, want.says) {
			t.Errorf("%s: got %d %s, want %+v", query, status, body, want)
		}
	}
}
