package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/access"
)

func beforeLapsingOwnership(t *testing.T) *populated {
	p := populate(t)
	p.do(NodeJoin{node(1, ais.RoleProxy|ais.RoleTarget, Level)}, ClusterLevel{Level: feature.LapsingOwnership - 1})
	return p
}

func (p *populated) bucket(name string) *ais.Bucket {
	b, _ := p.v.Bucket(name)
	return b
}

func TestFinalizingMarksTheOwnersWhoWouldLoseAccess(t *testing.T) {
	p := beforeLapsingOwnership(t)
	const own = `{"Statement":{"Effect":"Allow","Action":"s3:CreateBucket","Resource":"arn:aws:s3:::${aws:username}-*"}}`
	p.do(GroupPut{Group{Name: "makers", Policies: []string{access.OwnBuckets}}},
		UserPut{User{Name: "bob", ID: "b2", Groups: []string{"makers"}}},
		UserPut{User{Name: "carol", ID: "c3", Inline: map[string]string{"own": own}}})
	cases := []struct {
		bucket, owner string
		marked        bool
	}{
		{"without-policies", "a1", true},
		{"by-a-group", "b2", false},
		{"carol-logs", "c3", false},
		{"another-name", "c3", true},
		{"of-a-provider", "corp:dave", true},
		{"of-root", access.RootID, false},
		{"of-a-removed-user", "e5", false},
	}
	for _, c := range cases {
		p.do(BucketCreate{Bucket: ais.Bucket{Name: c.bucket, Owner: c.owner}})
	}
	read := *p.bucket("without-policies")
	p.do(ClusterLevel{Level: feature.LapsingOwnership})
	for _, c := range cases {
		if b := p.bucket(c.bucket); access.Assigned(b) != c.marked || access.Unreviewed(b) != c.marked || b.Owner != c.owner {
			t.Errorf("got %+v, want marked: %t", b, c.marked)
		}
	}
	if _, _, err := p.v.Apply(p.v.index+1, BucketUpdate{Bucket: read}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("a change that was read before the mark: got %v, want kind Precondition", err)
	}
}

func TestAnAssignmentIsMarkedOnceFinalized(t *testing.T) {
	p := beforeLapsingOwnership(t)
	p.do(BucketCreate{Bucket: ais.Bucket{Name: "data", Owner: access.RootID}})
	assign := func(owner string) *ais.Bucket {
		p.do(BucketUpdate{Bucket: *p.bucket("data"), Owner: owner})
		return p.bucket("data")
	}
	if b := assign("a1"); len(b.Properties) > 0 {
		t.Errorf("before finalizing: got %+v, want no properties", b)
	}
	p.do(ClusterLevel{Level: feature.LapsingOwnership})
	if b := assign("a1"); !access.Assigned(b) || access.Unreviewed(b) {
		t.Errorf("confirmed: got %+v, want it assigned and reviewed", b)
	}
	if b := assign(access.RootID); len(b.Properties) > 0 {
		t.Errorf("given to root: got %+v, want no properties", b)
	}
}

func TestTheCreationKeyInABucketPolicyWaitsForFinalizing(t *testing.T) {
	p := beforeLapsingOwnership(t)
	update := BucketUpdate{Bucket: ais.Bucket{Name: "data", Properties: map[string]string{access.PolicyProperty: `{"Statement":{"Effect":"Deny",
		"Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::data/*","Condition":{"Bool":{"s3:ObjectCreationOperation":"true"}}}}`}}}
	if err := CheckLevel(p.v, update); !ais.IsKind(err, ais.Invalid) || !strings.Contains(err.Error(), "ais cluster finalize") {
		t.Errorf("before finalizing: got %v, want a refusal that says what to do", err)
	}
	p.do(ClusterLevel{Level: feature.CreationKey})
	if err := CheckLevel(p.v, update); err != nil {
		t.Errorf("after finalizing: %v", err)
	}
}
