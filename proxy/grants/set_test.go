package grants

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

func everybody(string) bool { return true }

// stored returns a set as it is read back after some grants.
func stored(t *testing.T, document string, grants ...Grant) (*Set, string) {
	t.Helper()
	s, err := Of(&ais.Bucket{Name: "box", Properties: map[string]string{access.PolicyProperty: document}})
	if err != nil {
		t.Fatal(err)
	}
	for _, g := range grants {
		s.Allow(g)
	}
	b, err := s.Bucket()
	if err == nil {
		s, err = Of(&b)
	}
	if err != nil {
		t.Fatal(err)
	}
	return s, b.Properties[access.PolicyProperty]
}

// allowed returns all actions that a policy allows on a key, or with the key as the prefix of a listing.
func allowed(t *testing.T, document, key string) string {
	t.Helper()
	p, err := policy.ParseBucket([]byte(document), "box", nil)
	if err != nil {
		t.Fatal(err)
	}
	var names []string
	for resource, actions := range map[string][]string{"box": policy.BucketActions(), "box/" + key: policy.ObjectActions()} {
		for _, action := range actions {
			q := policy.Request{Is: everybody, Action: action, Resource: policy.ResourcePrefix + resource, Value: func(string) []string { return []string{key} }}
			if p.Evaluate(&q) == policy.Allow {
				names = append(names, strings.TrimPrefix(action, "s3:"))
			}
		}
	}
	slices.Sort(names)
	return strings.Join(names, " ")
}

func TestAGrantAllowsItsActionsBelowItsPrefixOnly(t *testing.T) {
	for rights, want := range map[Rights]string{
		Read: "GetBucketLocation GetObject GetObjectAttributes GetObjectTagging GetObjectVersion GetObjectVersionAttributes " +
			"GetObjectVersionTagging ListBucket ListBucketVersions",
		Write: "AbortMultipartUpload DeleteObject DeleteObjectTagging GetBucketLocation ListBucketMultipartUploads ListMultipartUploadParts PutObject PutObjectTagging",
	} {
		for _, prefix := range []string{"", "a/", "*/", "?/", "${aws:username}", "${*}", `ü"<\/`} {
			g := Grant{"ann", prefix, rights}
			s, document := stored(t, "", g)
			if got := allowed(t, document, prefix+"key"); got != want || !slices.Equal(s.Grants(), []Grant{g}) {
				t.Errorf("%+v: read back as %+v, and allows %s", g, s.Grants(), got)
			}
			if got := allowed(t, document, "b/key"); prefix != "" && got != "GetBucketLocation" {
				t.Errorf("%+v allows %s elsewhere", g, got)
			}
		}
	}
}

func TestAGrantOfAnEarlierReleaseIsOutdated(t *testing.T) {
	g := Grant{"ann", "a/", Write}
	list, err := scope{prefix: g.Prefix, rights: g.Rights}.appendPair(nil, "box", []string{g.Principal})
	if err != nil {
		t.Fatal(err)
	}
	s, err := Of(&ais.Bucket{Name: "box", Properties: map[string]string{access.PolicyProperty: policy.WithStatements("", list)}})
	if err != nil || !s.Outdated() || !slices.Equal(s.Grants(), []Grant{g}) {
		t.Errorf("got %+v, %v, want the outdated grant", s, err)
	}
}

func TestRevokeTakesRightsAtAndBelowAPrefix(t *testing.T) {
	s, _ := stored(t, "", Grant{"ann", "", Read}, Grant{"ann", "a/", Read}, Grant{"ann", "a/", Write}, Grant{"ann", "a/b/", Read}, Grant{"bob", "a/", Read})
	taken := s.Revoke(func(name string) bool { return name == "ann" }, "a/", Read)
	if want := []Grant{{"ann", "", Read}, {"ann", "a/", Write}, {"bob", "a/", Read}}; len(taken) != 2 || !slices.Equal(s.Grants(), want) {
		t.Errorf("took %+v and left %+v, want %+v left", taken, s.Grants(), want)
	}
	s.Revoke(everybody, "", Read|Write)
	if b, err := s.Bucket(); err != nil || len(b.Properties) > 0 {
		t.Errorf("got %v, %v, want no policy", b.Properties, err)
	}
}

func TestAnEditedGrantIsLeftAlone(t *testing.T) {
	const condition = `"Condition":{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"}},"Effect"`
	_, document := stored(t, "", Grant{"ann", "", Read})
	s, document := stored(t, strings.Replace(document, `"Effect"`, condition, 1), Grant{"bob", "", Read})
	if !strings.Contains(document, condition) || len(s.Grants()) != 1 {
		t.Errorf("got %+v in %s", s.Grants(), document)
	}
}

func TestAFullPolicyRefusesMoreGrants(t *testing.T) {
	s, _ := stored(t, "")
	for i := 1; i <= 30; i++ {
		s.Allow(Grant{fmt.Sprintf("%064d", i), fmt.Sprintf("home/%d/", i), Read | Write})
		if _, err := s.Bucket(); i <= 20 && err != nil || i == 30 && !ais.IsKind(err, ais.Invalid) {
			t.Fatalf("%d grants: got %v", i, err)
		}
	}
}
