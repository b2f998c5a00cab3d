package integration

import (
	"bytes"
	"compress/gzip"
	"crypto/md5"
	"encoding/base64"
	"encoding/hex"
	"encoding/pem"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"

	api "github.com/ais/ais/api/client"
)

// secretMark begins each secret of TestNoSecretLeaks.
const secretMark = "MARKEDSECRET"

func markedSecret(name string) string { return secretMark + "-" + name }

// TestNoSecretLeaks gives a node every kind of secret, and searches all that it writes. The secrets of Vault are
// searched for by vaultRig.checkNoSecretIsStored.
func TestNoSecretLeaks(t *testing.T) {
	t.Parallel()
	f := startFleetWithAllSlots(t, 1) // the real build wraps keys as this process does
	n := f.nodes[0]
	n.kill()
	n.useSecret(markedSecret("cluster"), clusterSecret)
	n.env = append(n.env, "AIS_METRICS_TOKEN="+markedSecret("metrics"), "AIS_LOG_LEVEL=debug")
	n.start()
	giveMarkedSecrets(t, n)

	wanted := []string{rootSecret, clusterSecret, secretMark}
	own := unsealedState(t, n, markedSecret("cluster")).Secrets()
	wanted = append(wanted, string(own.CAKey), string(own.GossipKey), string(own.TicketKey))
	search := func(name string, content []byte) {
		for _, secret := range wanted {
			for _, spelling := range spellingsOf(secret) {
				if at := bytes.Index(content, []byte(spelling)); at >= 0 {
					t.Errorf("%s has a secret: %.120q", name, content[max(0, at-40):])
				}
			}
		}
	}

	report := filepath.Join(t.TempDir(), "report.tar.gz")
	wantCLI(t, n, "", "cluster", "report", report)
	wantCLI(t, n, "", "cluster", "export", filepath.Join(n.dir, "export"))
	n.stop()
	packed, err := os.ReadFile(report)
	importOK(t, err)
	unpacking, err := gzip.NewReader(bytes.NewReader(packed))
	importOK(t, err)
	unpacked, err := io.ReadAll(unpacking)
	importOK(t, err)
	search("the report", unpacked)
	importOK(t, filepath.WalkDir(n.dir, func(path string, d fs.DirEntry, err error) error {
		if err != nil || !d.Type().IsRegular() || strings.Contains(path, "/ballast/") {
			return err
		}
		content, err := os.ReadFile(path)
		search(path, content)
		return err
	}))
}

// spellingsOf returns a secret as it is, in hexadecimal, and in base64 at each of the three alignments.
func spellingsOf(secret string) []string {
	all := []string{secret, hex.EncodeToString([]byte(secret))}
	for skipped := range 3 {
		groups := (len(secret) - skipped) / 3
		all = append(all, base64.StdEncoding.EncodeToString([]byte(secret[skipped:][:3*groups])))
	}
	return all
}

// outsideWorld is an empty S3 store, a proxy for it, an OpenID provider, and a webhook that fails.
type outsideWorld struct{ events atomic.Int32 }

func (o *outsideWorld) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	switch {
	case strings.HasSuffix(r.URL.Path, "/openid-configuration"):
		_, _ = fmt.Fprintf(w, `{"issuer":"https://%[1]s","authorization_endpoint":"https://%[1]s/a","token_endpoint":"https://%[1]s/t","jwks_uri":"https://%[1]s/k"}`, r.Host)
	case strings.HasPrefix(r.URL.Path, "/hook"):
		o.events.Add(1)
		panic(http.ErrAbortHandler) // the client's error then quotes the URL
	default:
		_, _ = io.WriteString(w, `<ListAllMyBucketsResult><Buckets></Buckets></ListAllMyBucketsResult>`)
	}
}

func giveMarkedSecrets(t *testing.T, n *node) {
	world := &outsideWorld{}
	plain := httptest.NewServer(world)
	t.Cleanup(plain.Close)
	secure := httptest.NewTLSServer(world)
	t.Cleanup(secure.Close)
	host := plain.Listener.Addr().String()
	ca := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: secure.Certificate().Raw})

	c := newRaw(n)
	send := func(method, path string, body any) {
		t.Helper()
		importOK(t, c.rest(t.Context(), method, path, body, nil))
	}
	c.makeBucket(t, "marked")
	c.put(t, "marked", "first", nil) // the node serves
	send(http.MethodPatch, "/v1/config", api.SettingsChange{
		"audit_log.requests":      new("true"),
		"notify.webhooks":         new(fmt.Sprintf("a=http://user:%s@%s/hook/a b=http://%[2]s/hook/%s?key=%s", markedSecret("login"), host, markedSecret("path"), markedSecret("query"))),
		"notify.webhook_tokens":   new("b=" + markedSecret("bearer")),
		"notify.brokers":          new("c=nats://user@" + host + "/events"),
		"notify.broker_passwords": new("c=" + markedSecret("broker")),
	})
	send(http.MethodPost, "/v1/keys", api.AccessKeyCreate{User: "root", AccessKey: "SECONDROOT", SecretKey: markedSecret("root")})
	send(http.MethodPost, "/v1/users", api.UserCreate{Name: "alice", AccessKey: "ALICE", SecretKey: markedSecret("user")})
	send(http.MethodPost, "/v1/keys", api.AccessKeyCreate{User: "alice", AccessKey: "ALICESAPP", SecretKey: markedSecret("key")})
	send(http.MethodPost, "/v1/remotes", api.RemoteCreate{Name: "far", URL: plain.URL, AccessKey: "FAR", SecretKey: markedSecret("remote"),
		SessionToken: markedSecret("session"), Proxy: plain.URL, ProxyLogin: "user:" + markedSecret("proxy")})
	send(http.MethodPost, "/v1/identity", api.IdentityProviderCreate{Name: "staff", Secret: markedSecret("client"),
		IdentitySettings: api.IdentitySettings{Kind: "oidc", URL: secure.URL, CA: string(ca), ClientID: "ais"}})
	send(http.MethodPost, "/v1/devices", api.DeviceCreate{Name: "disk", Size: 1 << 20, CHAPSecret: markedSecret("ch")})

	rules := `<NotificationConfiguration>
		<QueueConfiguration><Queue>arn:ais:sqs::a:webhook</Queue><Event>s3:ObjectCreated:*</Event></QueueConfiguration>
		<QueueConfiguration><Queue>arn:ais:sqs::b:webhook</Queue><Event>s3:ObjectRemoved:*</Event></QueueConfiguration>
	</NotificationConfiguration>`
	c.must(t, call{method: http.MethodPut, path: "/marked", query: url.Values{"notification": {""}}, body: []byte(rules)})
	key := fmt.Appendf(nil, "%-32s", markedSecret("customer"))
	digest := md5.Sum(key)
	const customer = "X-Amz-Server-Side-Encryption-Customer-"
	c.must(t, call{method: http.MethodPut, path: "/marked/object", body: []byte("text"), header: http.Header{
		customer + "Algorithm": {"AES256"},
		customer + "Key":       {base64.StdEncoding.EncodeToString(key)},
		customer + "Key-Md5":   {base64.StdEncoding.EncodeToString(digest[:])},
	}})
	c.must(t, call{method: http.MethodDelete, path: "/marked/first"})
	eventually(t, hangMax, "the webhooks are tried again", func() error {
		if world.events.Load() < 4 {
			return errors.New("too few attempts")
		}
		return nil
	})
}
