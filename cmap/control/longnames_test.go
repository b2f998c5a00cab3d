package control

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestLongNamesAndAWSPoliciesWaitForTheirLevel(t *testing.T) {
	long := strings.Repeat("n", 65)
	inline := map[string]string{long: ""}
	upgraded := &View{level: feature.Automatic}
	finalized := &View{level: feature.Newest}
	for _, c := range []Command{PolicyPut{PolicyDocument{Name: long}}, GroupPut{Group{Name: long}}, GroupPut{Group{Inline: inline}}, UserPut{User{Inline: inline}}} {
		before := CheckLevel(upgraded, c)
		after := CheckLevel(finalized, c)
		if !ais.IsKind(before, ais.Precondition) || after != nil {
			t.Errorf("%+v: got %v and then %v, want a refusal until the upgrade is finalized", c, before, after)
		}
	}
	const name = "aws:AmazonS3FullAccess"
	if RequirePolicy(upgraded, name) == nil || upgraded.NamedPolicy(name) != "" || finalized.NamedPolicy(name) == "" {
		t.Errorf("%s does not begin with level %d", name, feature.AWSPolicies)
	}
}
