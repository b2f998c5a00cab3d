package integration

import (
	"bytes"
	"errors"
	"fmt"
	"strings"

	"github.com/minio/minio-go/v7/pkg/credentials"
)

// compatSites is a bucket that is paired in both directions with the remote, which stays at the release. The remote
// also gets the site settings.
type compatSites struct {
	*releaseData
	versions []compatVersion // oldest first
	deleted  []compatVersion
}

type compatVersion struct {
	path    string // with the version id
	content value
}

func (d *releaseData) storeSites() {
	s := &compatSites{releaseData: d}
	near, far := d.fleet.nodes[0], d.far
	there := newRaw(far)
	compatCall("PUT /paired", "").must(d.t, there)
	d.configure("PUT /paired", "")
	d.configure("PATCH /v1/buckets/paired", `{"versioning": "enabled"}`)
	d.configure("PATCH /v1/buckets/paired", `{"replicate": "far/paired"}`)
	s.write(near, far)
	compatCall("POST /v1/remotes", compatRemote("near", near)).must(d.t, there)
	compatCall("PATCH /v1/buckets/paired", `{"replicate": "near/paired"}`).must(d.t, there)
	s.write(far, near)
	d.configure("PUT /v1/remotes/far/settings", "{}")
	s.use(near)
	d.add(s)
}

// write adds a version at one site, and waits until the other has it under the same id.
func (s *compatSites) write(at, other *node) {
	s.writes++
	v := value{"/paired/key", s.writes, 3000}
	path := v.key + versionQuery(compatCall("PUT "+v.key, string(v.bytes())).must(s.t, newRaw(at)))
	s.await(other, compatCall("GET "+path, "").wantContent(v))
	s.versions = append(s.versions, compatVersion{path, v})
}

// use adds a policy, deletes the oldest version, and writes at both sites.
func (s *compatSites) use(n *node) {
	policy := fmt.Sprint("/v1/policies/carried-", len(s.deleted))
	compatCall("PUT "+policy, `{"Statement": {"Effect": "Allow", "Action": "s3:GetObject", "Resource": "*"}}`).must(s.t, newRaw(n))
	oldest := s.versions[0]
	compatCall("DELETE "+oldest.path, "").must(s.t, newRaw(n))
	s.versions = s.versions[1:]
	s.deleted = append(s.deleted, oldest)
	s.write(n, s.far)
	s.write(s.far, n)
	s.await(s.far, compatCall("GET "+oldest.path, "").wantStatus("404 NoSuchVersion"))
	s.await(s.far, compatCall("GET "+policy, "").wantStatus("200"))
}

func (s *compatSites) verify(n *node) {
	checks := []compatCheck{compatCall("GET /paired/key", "").wantContent(s.versions[len(s.versions)-1].content)}
	for _, v := range s.versions {
		checks = append(checks, compatCall("GET "+v.path, "").wantContent(v.content))
	}
	for _, v := range s.deleted {
		checks = append(checks, compatCall("GET "+v.path, "").wantStatus("404 NoSuchVersion"))
	}
	s.runChecks(n, checks)
	s.runChecks(s.far, checks)
}

// storeReceipts waits for the receipt that the remote leaves with the paired bucket. Neither site may later conclude
// from a receipt that the other has gone back in time.
func (d *releaseData) storeReceipts() {
	eventually(d.t, compatWait, "the cluster has a receipt", func() error {
		if !bytes.Contains(exportOf(d.t, d.fleet.nodes[0]), []byte(`"receipts"`)) {
			return errors.New("its control state has none")
		}
		return nil
	})
	d.add(compatReceipts{d})
}

type compatReceipts struct{ *releaseData }

// use is empty, because each write of compatSites renews the receipts.
func (compatReceipts) use(*node) {}

func (c compatReceipts) verify(n *node) {
	intact := compatCall("GET /v1/buckets/paired/replication", "").satisfies(func(r reply) error {
		facts, err := responseFacts(r)
		if facts["$.data_lost = true"] || facts["$.prune_needed = true"] {
			return fmt.Errorf("got %s, want no sign of a loss", r.body)
		}
		return err
	})
	c.runChecks(n, []compatCheck{intact})
	c.runChecks(c.far, []compatCheck{intact})
}

// storeRemoteAccess stores remotes with each way of access that needs no other service. The remote is its own proxy.
func (d *releaseData) storeRemoteAccess() {
	sts := credentials.STSAssumeRole{STSEndpoint: d.far.url(), Options: credentials.STSAssumeRoleOptions{
		AccessKey: rootKey, SecretKey: rootSecret, Location: region, RoleSessionName: "remote"}}
	session, err := sts.RetrieveWithCredContext(&credentials.CredContext{Client: plain})
	importOK(d.t, err)
	keys := fmt.Sprintf(`"access_key": %q, "secret_key": %q, "session_token": %q`, session.AccessKeyID, session.SecretAccessKey, session.SessionToken)
	url := strings.Replace(d.far.url(), "127.0.0.1:", "localhost:", 1)
	hasName := url != d.far.url() // a virtual host needs one, and the address of a fixture has none
	for name, fields := range map[string]string{
		"anonymous": `"anonymous": true`,
		"session":   keys + fmt.Sprint(`, "virtual_host": `, hasName),
		"proxied":   keys + fmt.Sprintf(`, "proxy": %q, "proxy_login": "user:password"`, d.far.url()),
	} {
		d.configure("POST /v1/remotes", fmt.Sprintf(`{"name": %q, "url": %q, %s}`, name, url, fields))
	}
	d.expect(compatCall("GET /v1/remotes", "").wantFacts("$.remotes[0].anonymous = true"))
}
