package restapi_test

import (
	"fmt"
	"net/http"
	"net/http/httptest"
	"strings"
	"testing"
)

// visitIdentity uses a provider at which no device is ever approved.
func visitIdentity(t *testing.T, s *service) {
	issuer := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.URL.Path == "/token" {
			http.Error(w, `{"error":"authorization_pending"}`, http.StatusBadRequest)
			return
		}
		_, _ = fmt.Fprintf(w, `{"issuer":%[1]q,"authorization_endpoint":%[1]q,"token_endpoint":"%[1]s/token"}`, "http://"+r.Host)
	}))
	defer issuer.Close()
	provider := `{"name":"corp","kind":"oidc","url":"` + issuer.URL + `","client_id":"ais"`
	for _, c := range []struct {
		method, path, body string
		status             int
		want               string
	}{
		{"POST", "identity", provider + `,"rules":[{"match":{"sub":"*"},"groups":["typo"]}]}`, 400, "does not exist"},
		{"POST", "identity", provider + `,"rules":[{"match":{"sub":"*"},"policies":["readonly"]}]}`, 201, "readonly"},
		{"POST", "identity", provider + "}", 409, "--force"},
		{"POST", "identity", provider + `,"force":true,"session_max":"1h"}`, 201, "1h"},
		{"GET", "identity", "", 200, `"client_id":"ais"`},
		{"GET", "login", "", 200, `[{"name":"corp","kind":"oidc"}]`},
		{"POST", "login/begin", `{"provider":"corp","redirect_uri":"https://ais.example/"}`, 200, "code_challenge_method=S256"},
		{"POST", "login/begin", `{"provider":"corp"}`, 400, "does not offer the device flow"},
		{"POST", "login", `{"provider":"corp","device_code":"d"}`, 200, `{"state":"pending"}`},
		{"POST", "login", `{"provider":"corp","username":"u","password":"p"}`, 400, "no ldap provider"},
		{"DELETE", "identity/corp/logins?user=", "", 404, "not signed in"},
		{"DELETE", "identity/corp/logins", "", 204, ""},
		{"DELETE", "identity/corp", "", 204, ""},
		{"DELETE", "identity/corp", "", 404, "does not exist"},
	} {
		if status, _, body := s.raw(t, c.method, "/v1/"+c.path, c.body, nil); status != c.status || !strings.Contains(body, c.want) {
			t.Errorf("%+v: got %d %s", c, status, body)
		}
	}
}
