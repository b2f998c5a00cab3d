package integration

import (
	"crypto/tls"
	"crypto/x509"
	"encoding/base64"
	"encoding/json"
	"fmt"
	"net/http"
	"net/http/httptest"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"syscall"
	"testing"

	"github.com/ais/ais/test/testport"
)

// vaultServer is a real Vault on loopback, with a private CA, the guide's policy and the key "ais-default".
type vaultServer struct {
	t                  testing.TB
	url, ca, unsealKey string
	process            *os.Process
	client             *http.Client
	secrets            []string // that nodes were given
}

const vaultRootToken = "root-token-of-the-test"

type vaultReply struct {
	Data map[string]any
	Auth struct {
		Token string `json:"client_token"`
	}
}

func startVault(t testing.TB) *vaultServer {
	dir := t.TempDir()
	address := fmt.Sprint("127.0.0.1:", testport.Take(t, 2))
	v := &vaultServer{t: t, url: "https://" + address, ca: filepath.Join(dir, "vault-ca.pem")}
	log, err := os.Create(filepath.Join(dir, "log"))
	importOK(t, err)
	cmd := exec.CommandContext(t.Context(), requireProgram(t, "vault"), "server", "-dev-tls", "-dev-tls-cert-dir="+dir,
		"-dev-no-store-token", "-dev-root-token-id="+vaultRootToken, "-dev-listen-address="+address)
	cmd.Env = []string{"HOME=" + dir, "DBUS_SESSION_BUS_ADDRESS=disabled:"}
	cmd.Stdout, cmd.Stderr = log, log
	cmd.SysProcAttr = &syscall.SysProcAttr{Pdeathsig: syscall.SIGKILL}
	importOK(t, cmd.Start())
	importOK(t, log.Close())
	t.Cleanup(func() { _ = cmd.Wait() }) // it has been killed
	v.process = cmd.Process
	eventually(t, hangMax, "Vault starts", func() error {
		text := v.read(log.Name())
		if !strings.Contains(text, "Root Token:") {
			return fmt.Errorf("its log is %s", text)
		}
		v.unsealKey = between(text, "Unseal Key: ", "\n")
		return nil
	})
	roots := x509.NewCertPool()
	roots.AppendCertsFromPEM([]byte(v.read(v.ca)))
	v.client = &http.Client{Transport: &http.Transport{TLSClientConfig: &tls.Config{RootCAs: roots}, DisableKeepAlives: true}}
	v.ask(`POST sys/mounts/transit {"type": "transit"}`)
	v.ask(`POST transit/keys/ais-default`)
	v.setPolicy("")
	return v
}

func (v *vaultServer) read(path string) string {
	text, err := os.ReadFile(path)
	importOK(v.t, err)
	return string(text)
}

// ask sends "METHOD PATH BODY" with the root token.
func (v *vaultServer) ask(format string, args ...any) (out vaultReply) {
	v.t.Helper()
	method, rest, _ := strings.Cut(fmt.Sprintf(format, args...), " ")
	path, body, _ := strings.Cut(rest, " ")
	r, err := http.NewRequestWithContext(v.t.Context(), method, v.url+"/v1/"+path, strings.NewReader(body))
	importOK(v.t, err)
	r.Header.Set("X-Vault-Token", vaultRootToken)
	response, err := v.client.Do(r)
	importOK(v.t, err)
	got, err := readReply(response)
	if err != nil || got.status >= 300 {
		v.t.Fatalf("Vault: %s %s: %v, %v", method, path, got, err)
	}
	if len(got.body) > 0 {
		importOK(v.t, json.Unmarshal(got.body, &out))
	}
	return out
}

func (v *vaultServer) setPolicy(more string) {
	v.ask(`POST sys/policies/acl/ais {"policy": %q}`, between(v.read("../../docs/guides/vault.md"), "```hcl\n", "```")+more)
}

// flags returns the arguments of a node. The last one given gets a file with the secret.
func (v *vaultServer) flags(secret string, login ...string) []string {
	path := filepath.Join(v.t.TempDir(), "secret")
	importOK(v.t, os.WriteFile(path, []byte(secret+"\n"), 0o600))
	v.secrets = append(v.secrets, secret)
	return append(login, path, "--vault-address", v.url, "--vault-ca-file", v.ca)
}

func (v *vaultServer) appRoleFlags() []string {
	v.ask(`POST sys/auth/machines/ais {"type": "approle"}`)
	v.ask(`POST auth/machines/ais/role/ais {"token_policies": "ais", "role_id": "storage"}`)
	secret := v.ask(`POST auth/machines/ais/role/ais/secret-id`).Data["secret_id"].(string)
	return v.flags(secret, "--vault-auth-mount=machines/ais", "--vault-role-id=storage", "--vault-secret-id-file")
}

// kubernetesFlags has Vault ask an imitation of Kubernetes, which confirms every token.
func (v *vaultServer) kubernetesFlags() []string {
	review := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		_, _ = fmt.Fprint(w, `{"status": {"authenticated": true, "audiences": ["vault"], "user": {"username": "system:serviceaccount:storage:ais", "uid": "1"}}}`)
	}))
	v.t.Cleanup(review.Close)
	v.ask(`POST sys/auth/kubernetes {"type": "kubernetes"}`)
	v.ask(`POST auth/kubernetes/config {"kubernetes_host": %q, "kubernetes_ca_cert": %q, "disable_local_ca_jwt": true}`, review.URL, v.read(v.ca))
	v.ask(`POST auth/kubernetes/role/ais {"bound_service_account_names": "ais", "bound_service_account_namespaces": "storage", "audience": "vault", "token_policies": "ais"}`)
	var parts []string
	for _, part := range []string{`{"alg": "RS256"}`,
		`{"aud": ["vault"], "iat": 1, "exp": 9999999999, "kubernetes.io": {"namespace": "storage", "serviceaccount": {"name": "ais", "uid": "1"}}}`, "signature"} {
		parts = append(parts, base64.RawURLEncoding.EncodeToString([]byte(part)))
	}
	return v.flags(strings.Join(parts, "."), "--vault-kubernetes-role=ais", "--vault-kubernetes-token-file")
}

// defaultEncryption returns the request that gives a bucket a default.
func defaultEncryption(algorithm, key string) string {
	if key != "" {
		key = "<KMSMasterKeyID>" + key + "</KMSMasterKeyID>"
	}
	return "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault><SSEAlgorithm>" + algorithm +
		"</SSEAlgorithm>" + key + "</ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>"
}
