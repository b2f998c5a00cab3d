package integration

import (
	"cmp"
	"encoding/json"
	"fmt"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
)

// imitateVault serves the nodes in place of Vault, whose state a fixture cannot hold. It returns their flags.
func (d *releaseData) imitateVault() []string {
	server := httptest.NewUnstartedServer(http.HandlerFunc(serveTransit))
	if d.fixture != nil {
		importOK(d.t, server.Listener.Close())
		var err error
		server.Listener, err = new(net.ListenConfig).Listen(d.t.Context(), "tcp", net.JoinHostPort(d.fixture.host, "0"))
		importOK(d.t, err)
	}
	server.Start()
	d.t.Cleanup(server.Close)
	token := filepath.Join(d.t.TempDir(), "token")
	importOK(d.t, os.WriteFile(token, []byte("token"), 0o600))
	return []string{"--vault-address", server.URL, "--vault-token-file", token}
}

// serveTransit gives all operations one reply. A wrapped key is the key itself behind Vault's prefix, so a node that
// has lost or changed it decrypts nothing.
func serveTransit(w http.ResponseWriter, r *http.Request) {
	const prefix = "vault:v1:"
	var in struct{ Ciphertext string }
	_ = json.NewDecoder(r.Body).Decode(&in) // a lookup of the token has no body
	wrapped := cmp.Or(in.Ciphertext, prefix+base64Of([]byte(strings.Repeat("k", 32))))
	_, _ = fmt.Fprintf(w, `{"data": {"ciphertext": %q, "plaintext": %q}}`, wrapped, strings.TrimPrefix(wrapped, prefix))
}

func (d *releaseData) storeVaultKey() {
	const sse = "X-Amz-Server-Side-Encryption"
	d.configure("PATCH /v1/config", `{"s3.vault_key": "ais-default"}`)
	d.configure("PUT /vault", "")
	v, _ := d.put("/vault/key", 4096, sse, "aws:kms")
	d.expect(compatCall("GET "+v.key, "").wantContent(v))
	d.snapshot("HEAD "+v.key, "Encryption: aws:kms")
}

// storeBroker leaves an event waiting. Its broker has the address of the other cluster, which confirms none.
func (d *releaseData) storeBroker() {
	broker := "orders=nats://ais@" + d.far.address() + "/events"
	d.configure("PATCH /v1/config", fmt.Sprintf(`{"notify.brokers": %q, "notify.broker_passwords": "orders=password"}`, broker))
	d.configure("PUT /notifying", "")
	d.configure("PUT /notifying?notification", "<NotificationConfiguration><QueueConfiguration><Queue>arn:minio:sqs::orders:nats</Queue>"+
		"<Event>s3:ObjectCreated:*</Event></QueueConfiguration></NotificationConfiguration>")
	d.put("/notifying/key", 1000)
	waiting := compatCall("GET /ais-events?list-type=2", "").wantFacts("ListBucketResult.Contents has length 1")
	d.await(d.fleet.nodes[0], waiting)
	d.expect(waiting)
	d.snapshot("GET /notifying?notification", "orders:nats")
}

// storeEventOptions adds a broker with compression, and a webhook with a timeout and a rule for undo's event. No event
// is due for either.
func (d *releaseData) storeEventOptions() {
	brokers := fmt.Sprintf("orders=nats://ais@%s/events packed=kafka://%[1]s/events?compression=zstd", d.far.address())
	d.storeSetting("/v1/config", "notify.brokers", brokers)
	d.storeSetting("/v1/config", "notify.webhooks", "slow="+d.far.url()+"/hook")
	d.storeSetting("/v1/config", "notify.webhook_timeouts", "slow=5m")
	d.createWithUndo("freeing")
	d.configure("PUT /freeing?notification", "<NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::slow:webhook</Queue>"+
		"<Event>s3:UndoExpiration:Delete</Event></QueueConfiguration></NotificationConfiguration>")
	d.snapshot("GET /freeing?notification", "UndoExpiration")
}

// storeTuning lets the disks of one node sleep, and sends object data between nodes outside TLS.
func (d *releaseData) storeTuning() {
	d.storeSetting(d.nodeConfigPath(), "mountpath.sleep", "2h")
	d.storeSetting("/v1/config", "cluster.encrypt_data", "false")
	d.expect(compatCall("GET /v1/cluster", "").wantFacts("$.plain_data = true"))
}
