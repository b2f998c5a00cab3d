package vault

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/sockets"
	"github.com/ais/ais/internal/textfile"
)

const (
	replyMax     = 1 << 20
	redirectsMax = 3 // a standby may redirect to the active server

	// A standby answers 412 until it has caught up with a write, such as a login.
	staleTries = 4
	stalePause = 250 * time.Millisecond
)

// server makes single HTTP calls.
type server struct {
	Config
	network sockets.Network
}

type fields map[string]string

// reply has the fields of all replies that the client reads. Times are in seconds.
type reply struct {
	Errors   []string
	Warnings []string
	Data     struct {
		Ciphertext  string
		Plaintext   []byte
		TTL         int64
		CreationTTL int64 `json:"creation_ttl"`
		Renewable   bool
		Path        string // that has created the token
		Period      int64
		Created     int64 `json:"creation_time"`
		MaxTTL      int64 `json:"explicit_max_ttl"`
	}
	Auth struct {
		Token    string `json:"client_token"`
		TTL      int64  `json:"lease_duration"`
		Policies []string
	}
}

// refusal is an error that Vault itself has returned, and not a proxy before it.
type refusal struct {
	status     int
	path, text string
}

func (r *refusal) Error() string {
	return fmt.Sprintf("Vault answers %s with %d: %.300s", r.path, r.status, r.text)
}

func hasStatus(err error, status int) bool {
	r, ok := errors.AsType[*refusal](err)
	return ok && r.status == status
}

func forbidden(err error) bool { return hasStatus(err, http.StatusForbidden) }

// call sends a POST, or a GET if in is nil.
func (s server) call(ctx context.Context, token, path string, in fields) (*reply, error) {
	for try := 1; ; try++ {
		out, err := s.callOnce(ctx, token, path, in)
		if !hasStatus(err, http.StatusPreconditionFailed) || try == staleTries || flow.Sleep(ctx, stalePause) != nil {
			return out, err
		}
	}
}

func (s server) callOnce(ctx context.Context, token, path string, in fields) (*reply, error) {
	request, err := s.request(ctx, token, path, in)
	if err != nil {
		return nil, err
	}
	client, err := s.client()
	if err != nil {
		return nil, err
	}
	defer client.CloseIdleConnections() // also ends a dial that has outlasted ctx
	response, err := client.Do(request)
	if failed, ok := errors.AsType[*url.Error](err); ok && failed.Timeout() {
		return nil, fmt.Errorf("no answer from Vault at %s in time", s.Address)
	}
	if err != nil {
		return nil, fmt.Errorf("cannot reach Vault: %w", err)
	}
	defer func() { _ = response.Body.Close() }() // it was only read
	var out reply
	readable := json.NewDecoder(io.LimitReader(response.Body, replyMax)).Decode(&out) == nil
	if readable && response.StatusCode == http.StatusOK {
		return &out, nil
	}
	err = &refusal{status: response.StatusCode, path: path, text: oneLine(out.Errors, token, in["secret_id"], in["jwt"])}
	if len(out.Errors) == 0 {
		err = fmt.Errorf("%s answers %s with %d, but not as Vault does", s.Address, path, response.StatusCode)
	}
	if response.StatusCode == http.StatusTooManyRequests {
		return nil, ais.Errorf(ais.Exhausted, "%w", err)
	}
	return nil, err
}

func (s server) request(ctx context.Context, token, path string, in fields) (*http.Request, error) {
	method := http.MethodGet
	var body []byte
	if in != nil {
		method = http.MethodPost
		body, _ = json.Marshal(in) // strings always encode
	}
	r, err := http.NewRequestWithContext(ctx, method, strings.TrimRight(s.Address, "/")+"/v1/"+path, bytes.NewReader(body))
	if err != nil {
		return nil, err
	}
	r.Header.Set("Content-Type", "application/json")
	r.Header.Set("X-Vault-Request", "true")
	if token != "" {
		r.Header.Set("X-Vault-Token", token)
	}
	if s.Namespace != "" {
		r.Header.Set("X-Vault-Namespace", s.Namespace)
	}
	return r, nil
}

// client keeps no connection: calls are rare, and a new one finds the server that works after a failover.
func (s server) client() (*http.Client, error) {
	trust := &tls.Config{}
	if s.CAFile != "" {
		pem, err := textfile.Read(s.CAFile)
		if err != nil {
			return nil, fmt.Errorf("vault-ca-file: %w", err)
		}
		trust.RootCAs = x509.NewCertPool()
		if !trust.RootCAs.AppendCertsFromPEM(pem) {
			return nil, fmt.Errorf("vault-ca-file: %s holds no PEM certificate", s.CAFile)
		}
	}
	transport := &http.Transport{Proxy: http.ProxyFromEnvironment, DialContext: sockets.Dialer(s.network), TLSClientConfig: trust, DisableKeepAlives: true}
	return &http.Client{Transport: transport, CheckRedirect: checkRedirect}, nil
}

func checkRedirect(next *http.Request, earlier []*http.Request) error {
	if next.URL.Scheme != "https" {
		return errors.New("redirected to a URL that is not https")
	}
	if len(earlier) > redirectsMax {
		return errors.New("redirected too often")
	}
	return nil
}

// oneLine joins Vault's messages, without the secrets that they may quote.
func oneLine(messages []string, secrets ...string) string {
	text := strings.Join(messages, "; ")
	for _, secret := range secrets {
		if secret != "" {
			text = strings.ReplaceAll(text, secret, "(secret)")
		}
	}
	if _, list, ok := strings.Cut(text, " occurred:\n\t* "); ok {
		text = strings.ReplaceAll(list, "\n\t* ", "; ")
	}
	return strings.Join(strings.Fields(text), " ")
}
