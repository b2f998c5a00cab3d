package integration

import "fmt"

// compatSites is a bucket that is paired in both directions with the remote, which stays at the release. The remote
// also gets the site settings.
type compatSites struct {
	*releaseData
	far      *node
	versions []compatVersion // oldest first
	deleted  []compatVersion
}

type compatVersion struct {
	path    string // with the version id
	content value
}

func (d *releaseData) storeSites(far *node) *compatSites {
	s := &compatSites{releaseData: d, far: far}
	near, there := d.fleet.nodes[0], newRaw(far)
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
	return s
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
