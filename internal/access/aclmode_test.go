package access

import (
	"encoding/xml"
	"testing"

	"github.com/ais/ais"
)

func TestWhichObjectACLsApply(t *testing.T) {
	const owner = "a1"
	public := ACL{{FullControl, owner}, {Read, AllUsers}}
	for _, c := range []struct {
		mode ACLMode
		acl  ACL
		want bool
	}{
		{ACLsAuto, public.ForAuto(owner), true},
		{ACLsAuto, public, false}, // an upgrade must not bring it into force
		{ACLsEnabled, public.ForAuto(owner), true},
		{ACLsEnabled, public, true},
		{ACLsDisabled, public.ForAuto(owner), false},
		{ACLsIgnored, public.ForAuto(owner), false},
		{ACLsIgnored, public, false},
	} {
		b := &ais.Bucket{ID: 1, Name: "bucket", Owner: owner}
		SetACLMode(b, c.mode)
		object := func() (*ais.Object, error) {
			return &ais.Object{Attributes: ais.Attributes{ACL: []byte(c.acl.String())}}, nil
		}
		err := NewJudge(UntilACL).Allow(&Request{Action: "s3:GetObject", Bucket: b, Key: "key", Object: object})
		if (err == nil) != c.want {
			t.Errorf("%s with %q: got %v, want public = %t", c.mode, c.acl, err, c.want)
		}
	}
}

func TestAFormerBucketOwnerKeepsNoRightToAnObject(t *testing.T) {
	acl := ACL{{FullControl, "a1"}, {Read, AllUsers}}.ForAuto("a1")
	object := func() (*ais.Object, error) {
		return &ais.Object{Attributes: ais.Attributes{ACL: []byte(acl.String())}}, nil
	}
	r := &Request{User: &User{ID: "a1"}, Action: "s3:PutObjectAcl", Bucket: &ais.Bucket{ID: 1, Name: "bucket", Owner: "b2"}, Key: "key", Object: object}
	if err := NewJudge(UntilACL).Allow(r); !ais.IsKind(err, ais.Denied) {
		t.Errorf("got %v, want a refusal", err)
	}
}

func TestEarlierReleasesReadIgnoredACLsAsDisabled(t *testing.T) {
	var b ais.Bucket
	SetACLMode(&b, ACLsIgnored)
	var c OwnershipControls
	if err := xml.Unmarshal([]byte(b.Properties[OwnershipProperty]), &c); err != nil || len(c.Rules) != 1 || c.Rules[0].ObjectOwnership != BucketOwnerEnforced {
		t.Errorf("got %v, %v", c, err)
	}
}
