package vault

import (
	"context"
	"encoding/json"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/sockets"
)

// exchange is a call that the fake expects, as "PATH TOKEN FIELDS", and its answer.
type exchange struct {
	call   string
	status int
	reply  string
}

const (
	denied  = `{"errors":["1 error occurred:\n\t* permission denied\n\n"]}`
	wrapped = `{"data":{"ciphertext":"vault:v2:new"}}`
)

func file(t *testing.T, text string) string {
	path := filepath.Join(t.TempDir(), "file")
	succeed(t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

func succeed(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func connect(t *testing.T, c Config, serve http.HandlerFunc) *Transit {
	s := httptest.NewTLSServer(serve)
	t.Cleanup(s.Close)
	c.Address = s.URL + "/"
	c.CAFile = file(t, string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: s.Certificate().Raw})))
	succeed(t, c.Validate())
	return New(c, sockets.OS(), slog.New(slog.DiscardHandler))
}

// scripted returns a client of a fake that wants exactly these calls.
func scripted(t *testing.T, c Config, script ...exchange) *Transit {
	var mu sync.Mutex
	t.Cleanup(func() {
		if len(script) > 0 {
			t.Errorf("calls that were not made: %v", script)
		}
	})
	return connect(t, c, func(w http.ResponseWriter, r *http.Request) {
		mu.Lock()
		defer mu.Unlock()
		var in fields
		_ = json.NewDecoder(r.Body).Decode(&in) // a GET has none
		got := fmt.Sprintf("%s %s %v", strings.TrimPrefix(r.URL.Path, "/v1/"), r.Header.Get("X-Vault-Token"), in)
		if len(script) == 0 || got != script[0].call || r.Header.Get("X-Vault-Namespace") != c.Namespace {
			t.Errorf("got %q with %v, want %v", got, r.Header, script)
			return
		}
		w.WriteHeader(script[0].status)
		_, _ = fmt.Fprint(w, script[0].reply)
		script = script[1:]
	})
}

func TestExpiredLoginIsRepeatedWithTheCurrentFile(t *testing.T) {
	path := file(t, "")
	for login, c := range map[string]Config{
		"auth/approle/login  map[role_id:r secret_id:%s]": {RoleID: "r", SecretIDFile: path},
		"auth/kubernetes/login  map[jwt:%s role:r]":       {KubernetesRole: "r", KubernetesTokenFile: path},
		"auth/k8s/east/login  map[jwt:%s role:r]":         {KubernetesRole: "r", KubernetesTokenFile: path, AuthMount: "/k8s/east/"},
	} {
		c.Namespace = "team/a"
		c.TransitMount = "keys/s3/"
		v := scripted(t, c,
			exchange{fmt.Sprintf(login, "first"), 200, `{"auth":{"client_token":"T1"}}`},
			exchange{"keys/s3/datakey/wrapped/k T1 map[bits:256]", 200, wrapped},
			exchange{"keys/s3/datakey/wrapped/k T1 map[bits:256]", 403, denied},
			exchange{lookupPath + " T1 map[]", 403, denied},
			exchange{fmt.Sprintf(login, "second"), 200, `{"auth":{"client_token":"T2"}}`},
			exchange{lookupPath + " T2 map[]", 200, `{}`},
			exchange{"keys/s3/datakey/wrapped/k T2 map[bits:256]", 200, wrapped})
		for _, secret := range []string{"first\n", "\ufeffsecond\r\n"} {
			succeed(t, os.WriteFile(path, []byte(secret), 0o600))
			_, err := v.Generate(t.Context(), "k")
			succeed(t, err)
		}
	}
}

func TestRenewal(t *testing.T) {
	lookup := func(ttl int, renewable bool) exchange {
		return exchange{lookupPath + " T1 map[]", 200, fmt.Sprintf(`{"data":{"ttl":%d,"creation_ttl":90,"renewable":%t}}`, ttl, renewable)}
	}
	v := scripted(t, Config{TokenFile: file(t, "T1")},
		lookup(80, true),
		lookup(50, true), exchange{"auth/token/renew-self T1 map[increment:90]", 200, `{"auth":{"lease_duration":90}}`},
		lookup(40, true), exchange{"auth/token/renew-self T1 map[increment:90]", 403, denied},
		lookup(30, false))
	for _, seconds := range []time.Duration{80, 90, 40, 30} {
		if got, err := v.Renew(t.Context()); got != seconds*time.Second || err != nil {
			t.Errorf("got %v, %v, want %d seconds", got, err, seconds)
		}
	}
}

func TestOnlyAnswersAboutTheKeyAreVerdicts(t *testing.T) {
	valid := exchange{lookupPath + " T1 map[]", 200, `{}`}
	expired := exchange{valid.call, 403, `{"errors":["invalid token T1"]}`}
	for _, c := range []struct {
		status int
		reply  string
		then   []exchange
		kind   ais.Kind
		says   string
	}{
		{400, `{"errors":["encryption key not found"]}`, nil, ais.NotFound, "not found"},
		{400, `{"errors":["cipher: message authentication failed"]}`, nil, ais.Denied, "recreated"},
		{403, denied, []exchange{valid}, ais.Denied, "transit/decrypt/k with 403: permission denied"},
		{403, denied, []exchange{expired, expired}, ais.Internal, "invalid token (secret)"},
		{403, `<html>`, nil, ais.Internal, "not as Vault"},
		{404, `{"errors":["no handler for route"]}`, nil, ais.Internal, "no handler"},
		{503, `{"errors":["Vault is sealed"]}`, nil, ais.Internal, "sealed"},
		{200, `{}`, nil, ais.Invalid, "0 bytes"},
	} {
		script := slices.Concat([]exchange{{"transit/decrypt/k T1 map[ciphertext:c]", c.status, c.reply}}, c.then)
		_, err := scripted(t, Config{TokenFile: file(t, "T1")}, script...).Unwrap(t.Context(), "k", "c")
		if !ais.IsKind(err, c.kind) || !strings.Contains(err.Error(), c.says) {
			t.Errorf("%d %s: got %v, want kind %s with %q", c.status, c.reply, err, c.kind, c.says)
		}
	}
}

func TestRewrapKeepsACurrentWrapping(t *testing.T) {
	for old, want := range map[string]string{"vault:v1:old": "vault:v2:new", "vault:v2:old": "vault:v2:old"} {
		v := scripted(t, Config{TokenFile: file(t, "T1")}, exchange{"transit/rewrap/k T1 map[ciphertext:" + old + "]", 200, wrapped})
		if got, version, err := v.Rewrap(t.Context(), "k", old); got != want || version != 2 || err != nil {
			t.Errorf("%s: got %s, %d, %v", old, got, version, err)
		}
	}
}

func TestTokenGoesOnlyToATrustedServer(t *testing.T) {
	v := connect(t, Config{TokenFile: file(t, "T1")}, func(w http.ResponseWriter, r *http.Request) {
		http.Redirect(w, r, "http://"+r.Host, http.StatusTemporaryRedirect)
	})
	for ca, want := range map[string]string{v.server.CAFile: "not https", "": "unknown authority", file(t, "text"): "no PEM"} {
		v.server.CAFile = ca
		if _, err := v.Renew(t.Context()); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("got %v, want %q", err, want)
		}
	}
}

func TestHungCallEndsWithItsContext(t *testing.T) {
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	v := connect(t, Config{TokenFile: file(t, "T1")}, func(http.ResponseWriter, *http.Request) {
		cancel()
		<-t.Context().Done()
	})
	if _, err := v.Renew(ctx); err == nil {
		t.Error("got no error")
	}
}

func TestValidate(t *testing.T) {
	const address = "https://vault.invalid"
	for c, want := range map[Config]string{
		{}: "<nil>",
		{Address: "http://[::1]:8200", TokenFile: "f"}: "<nil>",
		{TokenFile: "f"}:                                             "give a URL",
		{Address: "vault.invalid:8200"}:                              "give a URL",
		{Address: "https://u:p@vault.invalid"}:                       "without a password",
		{Address: "http://vault.invalid"}:                            "use https",
		{Address: "http://localhost", CAFile: "f"}:                   "not https",
		{Address: address}:                                           "exactly one",
		{Address: address, TokenFile: "f", KubernetesRole: "r"}:      "exactly one",
		{Address: address, RoleID: "r"}:                              "both or neither",
		{Address: address, TransitMount: "a/../b"}:                   "vault-transit-mount",
		{Address: address, TokenFile: "f", AuthMount: "a"}:           "no effect",
		{Address: address, TokenFile: "f", KubernetesTokenFile: "f"}: "needs vault-kubernetes-role",
	} {
		if got := fmt.Sprint(c.Validate()); !strings.Contains(got, want) {
			t.Errorf("%+v: got %s, want %q", c, got, want)
		}
	}
}
