package cli

import (
	"io"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
)

func TestClientEnvironmentWithCRLF(t *testing.T) {
	server := httptest.NewServer(&canned{t: t, replies: map[string]any{"GET /v1/cluster": three()}})
	defer server.Close()
	secret := filepath.Join(t.TempDir(), "secret")
	if err := os.WriteFile(secret, []byte("secretsecret"), 0o600); err != nil {
		t.Fatal(err)
	}
	variables := map[string]string{"AIS_ENDPOINT": server.URL, "AIS_ACCESS_KEY": "k", "AIS_SECRET_KEY_FILE": secret}
	var stderr strings.Builder
	s := Surroundings{Stdout: io.Discard, Stderr: &stderr, Getenv: func(name string) string { return variables[name] + "\r" }}
	if code := Run(t.Context(), s, []string{"show", "cluster"}); code != exitOK {
		t.Errorf("got %d: %s", code, &stderr)
	}
}
