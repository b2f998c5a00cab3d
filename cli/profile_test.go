package cli

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"fmt"
	"log/slog"
	"net"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais"
	"github.com/ais/ais/test/testport"
)

// profileHome is a configuration directory in which commands run. All secret keys in these tests contain "SECRET".
type profileHome struct {
	t   *testing.T
	dir string
}

func newProfileHome(t *testing.T, text string) profileHome {
	h := profileHome{t, t.TempDir()}
	if text != "" {
		h.write("ais/profiles.toml", text)
	}
	return h
}

func (h profileHome) path() string { return filepath.Join(h.dir, "ais", "profiles.toml") }

func (h profileHome) write(name, text string) string {
	path := filepath.Join(h.dir, name)
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		h.t.Fatal(err)
	}
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		h.t.Fatal(err)
	}
	return path
}

// parse splits a command line that starts with NAME=VALUE words, as a shell does.
func (h profileHome) parse(line, stdin string, out *bytes.Buffer) (Surroundings, []string) {
	env, args := map[string]string{"XDG_CONFIG_HOME": h.dir}, strings.Fields(strings.ReplaceAll(line, "$DIR", h.dir))
	for ; len(args) > 0 && strings.HasPrefix(args[0], "AIS_"); args = args[1:] {
		name, value, _ := strings.Cut(args[0], "=")
		env[name] = value
	}
	return Surroundings{Stdin: strings.NewReader(stdin), Stdout: out, Stderr: out, Getenv: func(name string) string { return env[name] }}, args
}

// expect runs a command line, and checks its exit code, its output, and that it printed no secret.
func (h profileHome) expect(line, stdin string, code int, pattern string) {
	h.t.Helper()
	var out bytes.Buffer
	s, args := h.parse(line, stdin, &out)
	got := Run(h.t.Context(), s, args)
	if got != code || !regexp.MustCompile("(?s)"+pattern).Match(out.Bytes()) || strings.Contains(strings.ReplaceAll(out.String(), "AIS_SECRET", ""), "SECRET") {
		h.t.Errorf("%s: exit code %d, output:\n%s\nwant %d, %s, and no secret", line, got, &out, code, pattern)
	}
}

const twoProfiles = `default = "prod"
[profiles.prod]
endpoint = "https://prod:8080"
access-key = "P"
secret-key = "P-SECRET"
ca-cert = "ca.pem"
[profiles.lab]
endpoint = "lab:9000"
access-key = "L"
secret-key = "L-SECRET"
`

func TestProfilePrecedence(t *testing.T) {
	h := newProfileHome(t, twoProfiles)
	h.write("secret", "\ufeffF-SECRET\r\n")
	const keys, prod, lab = "AIS_ACCESS_KEY=E AIS_SECRET_KEY=E-SECRET ", "https://prod:8080 P P-SECRET $DIR/ais/ca.pem", "http://lab:9000 L L-SECRET"
	for line, want := range map[string]string{
		"":                                   prod,
		"AIS_CA_CERT=other.pem":              prod,
		"--ca-cert other.pem":                "https://prod:8080 P P-SECRET other.pem",
		"--endpoint PROD:8080/":              prod,
		"AIS_PROFILE=lab":                    lab,
		"AIS_PROFILE=prod --profile lab":     lab,
		"--profile prod --endpoint n2:8090":  "https://n2:8090 P P-SECRET $DIR/ais/ca.pem",
		keys:                                 "http://127.0.0.1:8080 E E-SECRET",
		keys + "AIS_ENDPOINT=a --endpoint b": "http://b:8080 E E-SECRET",

		keys + "AIS_ENDPOINT=e:1 AIS_CA_CERT=e.pem":               "https://e:1 E E-SECRET e.pem",
		keys + "AIS_ENDPOINT=e:1 AIS_CA_CERT=e.pem --profile lab": lab,
		"AIS_ACCESS_KEY=F AIS_SECRET_KEY_FILE=$DIR/secret":        "http://127.0.0.1:8080 F F-SECRET",

		"--endpoint other:1":                     "error: no access key for https://other:1 (from --endpoint)",
		"AIS_ENDPOINT=http://prod:8080":          "error: no access key for http://prod:8080 (from AIS_ENDPOINT)",
		"AIS_PROFILE=lab --endpoint other:1":     "error: no access key for http://other:1",
		"AIS_PROFILE=lab AIS_ENDPOINT=other:1":   "error: no access key for http://other:1",
		keys + "AIS_PROFILE=lab":                 "error: both AIS_PROFILE and AIS_ACCESS_KEY are set",
		keys + "AIS_SECRET_KEY_FILE=$DIR/secret": "error: both AIS_SECRET_KEY and AIS_SECRET_KEY_FILE are set",
		"AIS_SECRET_KEY_FILE=$DIR/missing":       "error: AIS_SECRET_KEY_FILE: open $DIR/missing",
		"AIS_ACCESS_KEY=E":                       "error: no secret key",
		"AIS_SECRET_KEY=E-SECRET":                "error: no access key: the environment has only the secret key",
		"--profile=":                             "error: --profile is empty",
		"--endpoint=":                            "error: --endpoint is empty",
		"--profile prud":                         `error: there is no profile "prud": did you mean "prod"?`,
	} {
		s, args := h.parse(line, "", new(bytes.Buffer))
		root, g := newRoot(s)
		if err := root.ParseFlags(args); err != nil {
			t.Fatal(err)
		}
		err := g.resolve()
		if err == nil {
			err = g.checkKeys()
		}
		want = strings.ReplaceAll(want, "$DIR", h.dir)
		got := strings.TrimSpace(strings.Join([]string{g.endpoint, g.accessKey, g.secretKey, g.caCert}, " "))
		if err != nil {
			got = "error: " + err.Error()
		}
		if got != want && (err == nil || !strings.HasPrefix(got, want)) {
			t.Errorf("%q:\n got %s\nwant %s", line, got, want)
		}
	}
}

func TestRootVariablesComeLast(t *testing.T) {
	const root = "AIS_ROOT_ACCESS_KEY=R AIS_ROOT_SECRET_KEY_FILE=$DIR/secret "
	for _, c := range []struct{ profiles, line, want string }{
		{"", root, "R R-SECRET"},
		{"", root + "AIS_ACCESS_KEY=E AIS_SECRET_KEY=E-SECRET", "E E-SECRET"},
		{twoProfiles, root, "P P-SECRET"},
		{"", "AIS_ROOT_ACCESS_KEY=R", " "},
	} {
		h := newProfileHome(t, c.profiles)
		h.write("secret", "R-SECRET\n")
		s, _ := h.parse(c.line, "", new(bytes.Buffer))
		_, g := newRoot(s)
		if err := g.resolve(); err != nil || g.accessKey+" "+g.secretKey != c.want {
			t.Errorf("%s: got %s %s, %v; want %s", c.line, g.accessKey, g.secretKey, err, c.want)
		}
	}
}

func TestProfileCommands(t *testing.T) {
	h := newProfileHome(t, "")
	h.expect("profile ls --json", "", exitOK, `^\[\]\n$`)
	h.expect("AIS_ENDPOINT=a:1 AIS_ACCESS_KEY=A AIS_SECRET_KEY=A-SECRET profile add one", "", exitOK, `^saved profile "one" for http://a:1 .*default profile is "one"`)
	h.expect("profile add two.b b:443", "\ufeffB\r\nB-\"SECRET\\\r\n", exitOK, `^saved profile "two.b" for https://b:443 in \S+\n$`)
	h.expect("profile add one c:1", "C\nC-SECRET", exitFailed, "exists; replace it with --force")
	h.expect("AIS_ACCESS_KEY=C profile add one c:1 --force --json", "C-SECRET", exitOK, `"access_key": "C",\s+"default": true`)
	h.expect("profile add three c:1", "C\n", exitUsage, "no secret key was given: set AIS_SECRET_KEY")
	h.expect("profile add three", "", exitUsage, "needs an endpoint")
	h.expect("profile add three http://C:C-SECRET@c", "", exitUsage, "must not contain keys")
	h.expect("profile add three c:1/bucket", "", exitUsage, "without a path")
	h.expect("profile add three c:1 --ca-cert $DIR/missing", "", exitUsage, "ca-cert: .*missing")
	h.expect("profile add a/b c:1", "", exitUsage, "profile name")
	h.expect("profile use three", "", exitFailed, "no profile")
	h.expect("profile ls --no-headers", "", exitOK, `^one +http://c:1 +C +- +yes\ntwo.b +https://b:443 +B +- +-\n$`)
	h.expect("__complete ls --profile t", "", exitOK, "two.b\thttps://b:443")
	h.expect("__complete profile rm t", "", exitOK, "two.b\thttps://b:443")
	if f, err := readProfiles(h.path()); err != nil || f.Profiles["two.b"].SecretKey != `B-"SECRET\` {
		t.Errorf("the secret key was not stored as it was typed: %v", err)
	}
	h.expect("AIS_ACCESS_KEY=E profile use two.b", "", exitOK, `warning: AIS_ACCESS_KEY is set.*default profile is "two.b"`)
	h.expect("profile rm two.b", "", exitOK, "removed.*no default profile")
	h.expect("ls", "", exitFailed, "no access key") // the remaining profile did not become the default
	h.expect("profile use one", "", exitOK, "default")
	h.expect("profile use --none", "", exitOK, "no default")
	h.expect("ls", "", exitFailed, "no access key")

	if err := os.Chmod(h.path(), 0o644); err != nil {
		t.Fatal(err)
	}
	h.expect("profile ls", "", exitOK, "warning: other users")
	h.expect("AIS_ENDPOINT=a:1 AIS_ACCESS_KEY=A AIS_SECRET_KEY=A-SECRET profile add four d:1", "", exitOK, "warning: .*AIS_ENDPOINT is a:1")
	entries, err := os.ReadDir(filepath.Dir(h.path()))
	if info, statErr := os.Stat(h.path()); err != nil || statErr != nil || info.Mode() != 0o600 || len(entries) != 1 {
		t.Errorf("got %v (%v, %v), want one file of mode 0600", entries, err, statErr)
	}
}

func TestConcurrentProfileChangesAreAllKept(t *testing.T) {
	h := newProfileHome(t, "")
	var wg sync.WaitGroup
	for i := range 4 {
		wg.Go(func() { h.expect(fmt.Sprintf("profile add p%d a:1", i), "A\nA-SECRET", exitOK, "saved") })
	}
	wg.Wait()
	h.expect("profile ls", "", exitOK, "p0.*p1.*p2.*p3")
}

func TestStaleProfileLockIsReported(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		h := newProfileHome(t, twoProfiles)
		h.write("ais/profiles.toml.lock", "")
		h.expect("profile rm lab", "", exitFailed, "locked.*remove .*profiles.toml.lock")
	})
}

func TestEditedProfileFiles(t *testing.T) {
	for _, c := range []struct {
		from, to string
		code     int
		want     string
	}{
		{"default", "\ufeffdefault", exitOK, "lab.*prod"},
		{"\n", "\r\n", exitOK, "lab.*prod"},
		{`default = "prod"`, `default = "Prod"`, exitOK, `warning: the default .*"Prod", is not a profile`},
		{`"P-SECRET"`, "1SECRET", exitFailed, "line 5, column .*straight quotes"},
		{`"P-SECRET"`, "“P-SECRET”", exitFailed, "line 5, column 14"},
		{`secret-key = "P-SECRET"`, `P-SECRET = ""`, exitFailed, "line 5: unknown key"},
		{`[profiles.lab]`, `[lab]`, exitFailed, "line 7: unknown key or section"},
	} {
		h := newProfileHome(t, strings.ReplaceAll(twoProfiles, c.from, c.to))
		h.expect("profile ls", "", c.code, c.want)
		h.expect("profile use lab", "", c.code, "") // a file that cannot be read is not overwritten
	}
	newProfileHome(t, strings.Replace(twoProfiles, `secret-key = "P-SECRET"`, "", 1)).expect("ls", "", exitFailed, `"prod" has no secret-key`)
}

func TestProfilePath(t *testing.T) {
	env := map[string]string{"HOME": "/h", "AppData": "/app", "XDG_CONFIG_HOME": "relative"}
	getenv := func(name string) string { return env[name] }
	for system, dir := range map[string]string{"linux": "/h/.config", "darwin": "/h/Library/Application Support", "windows": "/app"} {
		if got, want := profilePath(system, getenv), filepath.Join(dir, "ais", "profiles.toml"); got != want {
			t.Errorf("%s: got %s, want %s", system, got, want)
		}
	}
	if clear(env); profilePath("linux", getenv) != "" {
		t.Error("got a path without HOME")
	}
}

func TestEndpointURL(t *testing.T) {
	for typed, want := range map[string]string{
		"host:9000": "http://host:9000", " host:9000/\r": "http://host:9000", "host": "http://host:8080", "host:443": "https://host:443",
		":9000": "http://127.0.0.1:9000", "[::1]:9000": "http://[::1]:9000", "::1": "http://[::1]:8080", "[::1]": "http://[::1]:8080",
		"HTTPS://host/": "https://host", "ftp://x": "ftp://x", "host/bucket": "host/bucket", "a:b:c": "a:b:c",
	} {
		if got := endpointURL(typed, false); got != want {
			t.Errorf("%q: got %q, want %q", typed, got, want)
		}
	}
}

func TestConnectionErrorsNameTheNextStep(t *testing.T) {
	h := newProfileHome(t, "")
	plain, secure := httptest.NewServer(http.NotFoundHandler()), httptest.NewUnstartedServer(http.NotFoundHandler())
	secure.Config.ErrorLog = slog.NewLogLogger(slog.DiscardHandler, slog.LevelError)
	secure.StartTLS()
	defer plain.Close()
	defer secure.Close()
	ca := h.write("ca.pem", "\ufeff"+string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})))
	var wg sync.WaitGroup // some of the commands retry for three seconds
	for flags, want := range map[string]string{
		fmt.Sprintf("127.0.0.1:%d", testport.Take(t, 1)): `cannot reach http://127.0.0.1:\d+ \(from --endpoint\): .*refused; is the cluster running`,

		plain.URL: "404 Not Found is not from the ais API; use the public port",
		"https://" + plain.Listener.Addr().String():          "does not use TLS; use " + plain.URL,
		secure.Listener.Addr().String():                      "if the port uses TLS, use " + secure.URL,
		secure.URL:                                           "cannot verify the certificate.*--ca-cert FILE or AIS_CA_CERT",
		secure.Listener.Addr().String() + " --ca-cert " + ca: "404 Not Found",
	} {
		wg.Go(func() {
			h.expect("AIS_ACCESS_KEY=A AIS_SECRET_KEY=A-SECRET bucket ls --endpoint "+flags, "", exitFailed, want)
		})
	}
	wg.Wait()

	// These failures are constructed, so that the test needs no other host.
	g := &globals{connection: connection{endpoint: "https://n1:8080", endpointFrom: `profile "p"`, keysFrom: `profile "p"`}}
	certificate := func(err error) error { return &tls.CertificateVerificationError{Err: err} }
	for want, cause := range map[string]error{
		"cannot resolve n1: no such host; check the host name": &net.OpError{Op: "dial", Err: &net.DNSError{Name: "n1", Err: "no such host"}},
		"i/o timeout; check that the node is running":          &net.OpError{Op: "dial", Err: os.ErrDeadlineExceeded},
		"use a name that the certificate lists":                certificate(x509.HostnameError{Certificate: secure.Certificate(), Host: "n1"}),
		"renew the certificate":                                certificate(x509.CertificateInvalidError{Reason: x509.Expired}),
		"'ais profile add --force --ca-cert FILE'":             certificate(x509.UnknownAuthorityError{}),
		"that this is its public port":                         net.ErrClosed,
		"interrupted":                                          &net.OpError{Op: "dial", Err: context.Canceled},
	} {
		if got := explain(ais.Errorf(ais.Unavailable, "n1: %w", &url.Error{Op: "Get", Err: cause}), g); !strings.Contains(got, want) {
			t.Errorf("got %q, want %q in it", got, want)
		}
	}
}
