package integration

import (
	"bytes"
	"compress/gzip"
	"encoding/base64"
	"encoding/hex"
	"fmt"
	"io"
	"io/fs"
	"net/http"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/encrypt"
)

const vaultText = "the salaries of all staff. "

// vaultRig is a cluster with the bucket "data".
type vaultRig struct {
	*importRig
	vault *vaultServer
}

func underKey(name string) minio.PutObjectOptions {
	encryption, _ := encrypt.NewSSEKMS(name, nil) // only a context can be wrong
	return minio.PutObjectOptions{ServerSideEncryption: encryption}
}

func kmsHeaders(name string) []string {
	return []string{"x-amz-server-side-encryption", "aws:kms", "x-amz-server-side-encryption-aws-kms-key-id", name}
}

// gets repeats a request only while it is answered with another 503.
func (r vaultRig) gets(status int, says, request string, headers ...string) {
	r.t.Helper()
	c := newRaw(r.asked)
	eventually(r.t, hangMax, request, func() error {
		got, err := c.do(r.t.Context(), parseCall(r.t, "data", request, headers))
		importOK(r.t, err)
		if got.status == status && bytes.Contains(got.body, []byte(says)) {
			return nil
		}
		if got.status != http.StatusServiceUnavailable {
			r.t.Fatalf("%s: got %v, want %d with %q", request, got, status, says)
		}
		return fmt.Errorf("got %v", got)
	})
}

func (r vaultRig) reads(keys ...string) {
	r.t.Helper()
	for _, key := range keys {
		r.gets(http.StatusOK, vaultText, "GET /@/"+key)
	}
}

func (r vaultRig) statusSays(text string) {
	r.t.Helper()
	eventually(r.t, hangMax, "the status says "+text, func() error {
		c, err := cluster(r.t.Context(), r.asked)
		if err != nil {
			return err
		}
		i := slices.IndexFunc(c.Notes, func(note string) bool { return strings.Contains(note, text) })
		if i < 0 {
			return fmt.Errorf("got %q", c.Notes)
		}
		r.t.Log(c.Notes[i])
		return nil
	})
}

func (r vaultRig) awaitMetric(want float64, name string, labels ...string) {
	r.t.Helper()
	eventually(r.t, hangMax, name, func() error {
		if got := sumSeries(r.nodes, name, labels...); got != want {
			return fmt.Errorf("got %v, want %v", got, want)
		}
		return nil
	})
}

// restart empties the caches of keys.
func (r vaultRig) restart() {
	r.stopAll()
	r.begin(r.nodes...)
}

func startVaultRig(t *testing.T, v *vaultServer, args ...string) vaultRig {
	f := startFleet(t, 1, args...)
	r := vaultRig{newImportRig(t, f, f.nodes[0]), v}
	r.ais("bucket", "create", "data")
	return r
}

// TestVaultCluster has a node for each login. Requests go to the one without data.
func TestVaultCluster(t *testing.T) {
	t.Parallel()
	v := startVault(t)
	v.ask("POST transit/keys/ais-payroll")
	r := startVaultRig(t, v, append(v.appRoleFlags(), "--log-level=debug")...)
	r.add(v.kubernetesFlags()...)
	token := v.ask(`POST auth/token/create {"policies": ["ais"], "ttl": "10h"}`).Auth.Token
	v.ask(`POST auth/token/renew {"token": %q, "increment": "1h"}`, token)
	r.importRig = newImportRig(t, r.fleet, r.add(v.flags(token, "--roles=proxy", "--vault-token-file")...))
	r.awaitSettled(hangMax)
	eventually(t, hangMax, "the token is renewed", func() error {
		if ttl := v.ask(`POST auth/token/lookup {"token": %q}`, token).Data["ttl"].(float64); ttl <= 3600 {
			return fmt.Errorf("it has %v s left", ttl)
		}
		return nil
	})

	importPut(t, r.local, "data", "earlier", vaultText, underKey("ais-payroll"))
	importPut(t, r.local, "data", "moved", vaultText, underKey("ais-payroll"))
	r.statusSays("until s3.vault_key is set")
	r.set(map[string]string{"s3.vault_key": "ais-default"})
	r.restart()
	r.awaitSettled(hangMax)
	for _, login := range []string{"machines/ais", "kubernetes"} {
		v.ask("POST sys/leases/revoke-prefix/auth/%s/login", login)
	}
	keys := r.writeInEveryWay()
	r.reads(keys...)
	r.gets(http.StatusPartialContent, "salaries", "GET /@/parts", "Range", "bytes=4-11")
	r.gets(http.StatusOK, vaultText, "GET /v1/objects/@/small")
	r.gets(http.StatusOK, vaultText, vaultBatch)
	r.awaitMetric(0, "ais_kms_unavailable")

	v.ask("POST sys/seal")
	r.restart()
	r.checkOutage(keys)
	v.ask(`POST sys/unseal {"key": %q}`, v.unsealKey)
	r.awaitMetric(0, "ais_kms_unavailable")
	r.reads(keys...)
	r.checkNoSecretIsStored()
}

const vaultBatch = `POST /v1/batch {"entries": [{"bucket": "data", "key": "small"}], "allow_missing": true}`

func (r vaultRig) writeInEveryWay() (keys []string) {
	importPut(r.t, r.local, "data", "small", vaultText, underKey("ais-payroll"))
	importPut(r.t, r.local, "data", "unnamed", vaultText, underKey(""))
	inParts := underKey("arn:aws:kms:ais-payroll")
	inParts.PartSize = 5 << 20
	importPut(r.t, r.local, "data", "parts", strings.Repeat(vaultText, 200_000), inParts)
	r.gets(http.StatusOK, "", defaultEncryption("aws:kms", "ais-payroll"))
	r.gets(http.StatusOK, "ETag", "PUT /@/copy", "x-amz-copy-source", "data/unnamed")
	r.gets(http.StatusOK, "ETag", "PUT /@/moved", append(kmsHeaders("ais-payroll"), "x-amz-copy-source", "data/moved")...)
	_, err := r.try(vaultText, "put", "-", "data/rest")
	importOK(r.t, err)
	return []string{"small", "unnamed", "parts", "copy", "moved", "rest"}
}

func (r vaultRig) checkOutage(keys []string) {
	r.statusSays("Vault is sealed")
	r.awaitMetric(3, "ais_kms_unavailable")
	for _, key := range keys {
		r.gets(http.StatusServiceUnavailable, "KMS key", "GET /@/"+key)
	}
	for _, request := range []string{"PUT /@/new text", "POST /@/new?uploads", "GET /v1/objects/@/small", "PUT /v1/objects/@/new text", vaultBatch} {
		r.gets(http.StatusServiceUnavailable, "KMS key", request)
	}
	r.gets(http.StatusServiceUnavailable, "", "HEAD /@/small")
	r.gets(http.StatusOK, "<Key>small</Key>", "GET /@")
	r.gets(http.StatusOK, "", "PUT /@/managed "+vaultText, "x-amz-server-side-encryption", "AES256")
	r.ais("user", "create", "ann")
	r.ais("bucket", "props", "data", "policy=copies=3")
	added := r.add() // it has no settings for Vault, and gets a replica of everything
	r.awaitSettled(hangMax)
	r.statusSays("vault-address is missing")
	r.reads("earlier", "managed")
	added.stop()
	added.args = append(added.args, r.vault.flags(vaultRootToken, "--vault-token-file")...)
	added.start()
}

// checkNoSecretIsStored searches an export, a report, and all files and logs of the nodes.
func (r vaultRig) checkNoSecretIsStored() {
	export := filepath.Join(r.asked.dir, "export")
	report := filepath.Join(r.t.TempDir(), "report.tar.gz")
	r.ais("cluster", "export", export)
	r.ais("cluster", "report", report)
	r.stopAll()
	secrets := append(r.vault.secrets, vaultText, "hvs.CAES") // that begins each token from a login
	roots := regexp.MustCompile(`"name":"([\w-]+)","rotation":\d+,"wrapped":"(.*?)"`).FindAllStringSubmatch(r.vault.read(export), -1)
	if len(roots) != 2 {
		r.t.Fatalf("the export has the root keys %q, want two", roots)
	}
	for _, root := range roots {
		encoded := r.vault.ask(`POST transit/decrypt/%s {"ciphertext": %q}`, root[1], root[2]).Data["plaintext"].(string)
		key, err := base64.StdEncoding.DecodeString(encoded)
		importOK(r.t, err)
		secrets = append(secrets, encoded, string(key), hex.EncodeToString(key))
	}
	search := func(path, content string) {
		for _, secret := range secrets {
			if strings.Contains(content, secret) {
				r.t.Errorf("%s contains %q", path, secret)
			}
		}
	}
	unpacking, err := gzip.NewReader(strings.NewReader(r.vault.read(report)))
	importOK(r.t, err)
	unpacked, err := io.ReadAll(unpacking)
	importOK(r.t, err)
	search(report, string(unpacked))
	for _, n := range r.nodes {
		importOK(r.t, filepath.WalkDir(n.dir, func(path string, d fs.DirEntry, err error) error {
			if err == nil && d.Type().IsRegular() {
				search(path, r.vault.read(path))
			}
			return err
		}))
	}
}

func TestVaultKeyLife(t *testing.T) {
	t.Parallel()
	v := startVault(t)
	r := startVaultRig(t, v, v.appRoleFlags()...)
	r.set(map[string]string{"s3.vault_key": "ais-default"})
	for _, key := range []string{"rotated", "revoked", "deleted", "recreated"} {
		v.ask("POST transit/keys/ais-%s", key)
		v.ask(`POST transit/keys/ais-%s/config {"deletion_allowed": true}`, key)
		importPut(t, r.local, "data", key, vaultText, underKey("ais-"+key))
	}

	v.ask("POST transit/keys/ais-rotated/rotate")
	r.ais("cluster", "new-key")
	r.awaitMetric(2, "ais_kms_key_version", `key="ais-rotated"`)
	r.gets(http.StatusOK, "", "PUT /@/new text", kmsHeaders("ais-recreated")...)
	v.ask(`POST transit/keys/ais-rotated/config {"min_decryption_version": 2}`)
	v.setPolicy(`path "transit/decrypt/ais-revoked" { capabilities = ["deny"] }
		path "transit/*" { capabilities = ["create", "update"] }`)
	v.ask("DELETE transit/keys/ais-deleted")
	v.ask("DELETE transit/keys/ais-recreated")
	v.ask("POST transit/keys/ais-recreated")
	r.restart()
	r.reads("rotated")
	r.gets(http.StatusForbidden, "refuses KMS key", "GET /@/revoked")
	r.gets(http.StatusForbidden, "refuses KMS key", "PUT /@/new text", kmsHeaders("ais-revoked")...)
	r.gets(http.StatusBadRequest, "KMS.NotFoundException", "GET /@/deleted")
	r.gets(http.StatusNoContent, "", "DELETE /@/deleted")
	r.gets(http.StatusForbidden, "refuses KMS key", "PUT /@/new text", kmsHeaders("ais-recreated")...)
	r.statusSays("was recreated")
	r.ais("cluster", "new-key")
	r.gets(http.StatusOK, "", "PUT /@/new text", kmsHeaders("ais-recreated")...)
	r.gets(http.StatusForbidden, "refuses KMS key", "GET /@/recreated")

	r.gets(http.StatusBadRequest, "KMS.NotFoundException", "PUT /@/new text", kmsHeaders("typo")...)
	r.gets(http.StatusBadRequest, "KMS.NotFoundException", defaultEncryption("aws:kms", "typo"))
	if keys := fmt.Sprint(v.ask("LIST transit/keys").Data); strings.Contains(keys, "typo") {
		t.Errorf("a mistyped key was created: %s", keys)
	}
	r.ais("user", "create", "ann", "--access-key", "ANNSKEY", "--secret-key", "anns-secret")
	_, err := importClient(t, r.asked.address(), "ANNSKEY", "anns-secret").PutObject(t.Context(), "data", "new", strings.NewReader("x"), 1, underKey("typo"))
	if minio.ToErrorResponse(err).Code != "AccessDenied" {
		t.Errorf("a user without permission to write: got %v", err)
	}
	ann, _, _ := r.command("", []string{"AIS_ACCESS_KEY=ANNSKEY", "AIS_SECRET_KEY=anns-secret"}, "show", "cluster", "--json")
	if ann == "" || strings.Contains(ann, "ais-recreated") {
		t.Errorf("the status for that user is %q, want one without names of keys", ann)
	}

	importOK(t, v.process.Signal(syscall.SIGSTOP))
	r.restart()
	r.gets(http.StatusServiceUnavailable, "KMS key", "GET /@/rotated")
	r.gets(http.StatusOK, "", "PUT /@/plain text")
	importOK(t, v.process.Signal(syscall.SIGCONT))
	r.reads("rotated")
}

func TestVaultKeyNames(t *testing.T) {
	t.Parallel()
	v := startVault(t)
	v.ask("POST transit/keys/ais-listed")
	v.ask("POST transit/keys/ais-other")
	r := startVaultRig(t, v, v.appRoleFlags()...)
	r.set(map[string]string{"s3.vault_key": "ais-default", "s3.kms_keys": "ais-listed"})
	r.restart()
	for _, name := range []string{"ais-default", "arn:aws:kms:ais-listed", "ais-listed"} {
		r.gets(http.StatusOK, "", "PUT /@/kept "+vaultText, kmsHeaders(name)...)
	}
	r.gets(http.StatusBadRequest, "KMS.NotFoundException", "PUT /@/new text", kmsHeaders("ais-other")...)
	r.gets(http.StatusBadRequest, "KMS.NotFoundException", defaultEncryption("aws:kms", "ais-other"))

	aistore := newAIStoreClient(t, newRaw(r.asked))
	const setMetadata = `PATCH objects/data/kept?provider=ais {"value":{"n":"1"}}` // it writes the object again
	for _, other := range []string{defaultEncryption("AES256", ""), defaultEncryption("aws:kms", "ais-default")} {
		r.gets(http.StatusOK, "", other)
		aistore.want(t, http.StatusBadRequest, setMetadata)
	}
	r.gets(http.StatusOK, "", defaultEncryption("aws:kms", "arn:aws:kms:ais-listed"))
	aistore.want(t, http.StatusOK, setMetadata)
	r.ais("cluster", "new-key")
	aistore.want(t, http.StatusOK, setMetadata)
	r.reads("kept")
}

// TestVaultSecondSite moves objects to a cluster with its own transit engine, which is empty at first.
func TestVaultSecondSite(t *testing.T) {
	t.Parallel()
	v := startVault(t)
	v.ask(`POST sys/mounts/west/keys {"type": "transit"}`)
	east := startVaultRig(t, v, v.appRoleFlags()...)
	west := startVaultRig(t, v, v.flags(vaultRootToken, "--vault-transit-mount=west/keys", "--vault-token-file")...)
	for _, r := range []vaultRig{east, west} {
		r.set(map[string]string{"s3.vault_key": "ais-default"})
	}
	east.addRemote("second", west.asked.url(), rootKey, rootSecret)
	west.addRemote("first", east.asked.url(), rootKey, rootSecret)
	east.ais("bucket", "props", "data", "replicate=second/data")
	importPut(t, east.local, "data", "secret", vaultText, underKey("ais-default"))
	importPut(t, east.local, "data", "plain", vaultText, minio.PutObjectOptions{})
	replication := replicateRig{east.importRig, west.local}
	replication.flush("does not exist", "data")
	west.reads("plain")
	v.ask("POST west/keys/keys/ais-default")
	west.ais("cluster", "new-key") // so that the failure is forgotten at once
	replication.flush("", "data")
	west.reads("secret")

	west.ais("bucket", "create", "imported")
	west.gets(http.StatusOK, "", strings.Replace(defaultEncryption("aws:kms", ""), "@", "imported", 1))
	west.finish(west.start("first/data", "imported"), "")
	west.gets(http.StatusOK, vaultText, "GET /imported/secret")

	// The key that a write to a cached bucket names is the backend's.
	v.ask("POST transit/keys/ais-east")
	east.ais("bucket", "create", "origin")
	west.ais("bucket", "create", "cached")
	west.ais("bucket", "props", "cached", "backend=first/origin")
	west.gets(http.StatusOK, "", "PUT /cached/secret "+vaultText, kmsHeaders("ais-east")...)

	v.ask("POST sys/seal")
	west.restart()
	east.restart()
	west.gets(http.StatusServiceUnavailable, "KMS key", "GET /@/secret")
	west.gets(http.StatusServiceUnavailable, "KMS key", "GET /imported/secret")
	east.gets(http.StatusServiceUnavailable, "KMS key", "GET /origin/secret")

	// Archiving moves the ciphertext, so it needs no key.
	west.ais("bucket", "create", "cold")
	east.ais("bucket", "props", "origin", "archive=second/cold")
	east.ais("archive", "add", "origin/secret")
	eventually(t, hangMax, "the object is archived", func() error {
		if state := east.ais("archive", "show", "origin/secret", "--json"); !strings.Contains(state, `"released"`) {
			return fmt.Errorf("got %s", state)
		}
		return nil
	})
	v.ask(`POST sys/unseal {"key": %q}`, v.unsealKey)
	east.ais("archive", "restore", "origin/secret", "--days", "1")
	eventually(t, hangMax, "the object is restored", func() error {
		if got := newRaw(east.asked).ask(t, "origin", "GET /@/secret"); string(got.body) != vaultText {
			return fmt.Errorf("got %v", got)
		}
		return nil
	})

}
