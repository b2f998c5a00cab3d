package restapi

import (
	"encoding/json"
	"net/http"
	"slices"
	"strings"
	"testing"

	"github.com/getkin/kin-openapi/openapi3"
	"github.com/valyala/fasthttp"

	contract "github.com/ais/ais/api"
)

// A new field of a request body is redacted until someone decides that it holds no secret.
func TestEveryBodyFieldIsAuditedOrSecret(t *testing.T) {
	doc, err := openapi3.NewLoader().LoadFromData([]byte(contract.Document()))
	if err != nil {
		t.Fatal(err)
	}
	secrets := []string{"secret_key", "chap_secret", "sealed", "ca"}                               // a CA file may come with its private key
	secrets = append(secrets, "secret", "code", "verifier", "device_code", "password", "username") // a name may be a misplaced password
	secrets = append(secrets, "session_token", "proxy_login")
	for path, item := range doc.Paths.Map() {
		for method, op := range item.Operations() {
			if op.RequestBody == nil || op.RequestBody.Value.Content[contentJSON] == nil || strings.HasPrefix(path, objectsPrefix) {
				continue
			}
			for name := range op.RequestBody.Value.Content[contentJSON].Schema.Value.Properties {
				if isAuditedField(name) == slices.Contains(secrets, name) {
					t.Errorf("%s %s: add %q either to auditedFields or to the secrets of this test", method, path, name)
				}
			}
		}
	}
}

func TestRedactBody(t *testing.T) {
	for body, want := range map[string]string{
		`{"Name": "ann", "SECRET_KEY": "s"}`:                                 `{"Name":"ann","SECRET_KEY":"[redacted]"}`,
		`{"notify.webhooks": "s", "notify.webhook": "s", "s3.region": null}`: `{"notify.webhook":"[redacted]","notify.webhooks":"[redacted]","s3.region":null}`,
		`{"email": "` + strings.Repeat("x", 1<<19) + `", "name": "ann"}`:     `{"email":"[cut]","name":"ann"}`,
		`{"secret_key": "s"`: `null`,
	} {
		if got, err := json.Marshal(redactBody([]byte(body))); err != nil || string(got) != want {
			t.Errorf("%.60s: got %.200s, %v, want %s", body, got, err, want)
		}
	}
}

func TestAuditAllocatesNothingOnTheDataPath(t *testing.T) {
	h := &Handler{}
	for _, method := range []string{http.MethodGet, http.MethodPut, http.MethodDelete} {
		var ctx fasthttp.RequestCtx
		ctx.Request.Header.SetMethod(method)
		ctx.Request.Header.SetRequestURI("/v1/objects/photos/key")
		if allocations := testing.AllocsPerRun(10, func() {
			if h.Audit(&ctx, false) != nil {
				t.Errorf("%s is logged", method)
			}
		}); allocations != 0 {
			t.Errorf("%s: %v allocations, want 0", method, allocations)
		}
	}
}
