package gate

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/policy"
)

func TestEachMissingKeyOfABatchIsJudgedAlone(t *testing.T) {
	u := &access.User{ID: "alice", Policies: []*policy.Policy{
		parsed(t, `"Effect":"Allow","Action":"s3:GetObject","Resource":"*"`),
		parsed(t, `"Effect":"Allow","Action":"s3:ListBucket","Resource":"*","Condition":{"StringLike":{"s3:prefix":"team/*"}}`)}}
	c := callerOf(t, auth.Identity{User: u}, userTable{}, ais.Quota{})
	b := &ais.Bucket{ID: 1, Name: "shared"}
	if err := (Ahead{c}).AllowMissing(Resource{Bucket: b, Key: "team/a"}); err != nil {
		t.Errorf("inside the prefix: %v", err)
	}
	if err := c.Allow(ListBucket, Resource{Bucket: b}); !ais.IsKind(err, ais.Denied) {
		t.Errorf("a listing afterwards: got %v, want Denied", err)
	}
	if err := (Ahead{c}).AllowMissing(Resource{Bucket: b, Key: "other/a"}); !ais.IsKind(err, ais.Denied) {
		t.Errorf("outside the prefix: got %v, want Denied", err)
	}
}
