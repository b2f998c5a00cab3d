package access

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

func TestDenyByAccountTagAndPath(t *testing.T) {
	guest := &User{ID: "g", Name: "guest", Labels: NewLabels("guest", "/contractors/", map[string]string{"Kind": "external"})}
	staff := &User{ID: "s", Name: "staff"}
	const (
		account = `"Principal":{"AWS":"arn:aws:iam::000000000000:root"}`
		when    = `"Principal":"*","Condition":`
		tag     = `:{"aws:PrincipalTag/kind":"external"}}`
		path    = `:{"aws:PrincipalArn":"arn:aws:iam::000000000000:user/contractors/*"}}`
		name    = `:{"aws:PrincipalArn":"arn:aws:iam::000000000000:user/guest"}}`
		open    = `{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::box/*"},`
	)
	for _, c := range []struct {
		effect, who          string
		guest, staff, nobody bool
	}{
		{"Deny", account, false, false, true},
		{"Deny", `"Principal":"root"`, true, true, true},
		{"Deny", `"NotPrincipal":{"AWS":"arn:aws:iam::000000000000:root"}`, false, false, false},
		{"Deny", when + `{"StringEquals"` + tag, false, true, true},
		{"Deny", when + `{"StringNotEquals"` + tag, true, false, false},
		{"Deny", when + `{"ArnLike"` + path, false, true, true},
		{"Deny", when + `{"ArnNotLike"` + path, true, false, false},
		{"Deny", when + `{"ArnEquals"` + name, false, true, true},
		{"Deny", when + `{"ForAllValues:ArnEquals"` + name, false, true, false},
		{"Deny", when + `{"ArnNotEquals"` + name, true, false, false},
		{"Allow", account, false, false, false},
		{"Allow", when + `{"StringEquals"` + tag, false, false, false},
		{"Allow", when + `{"StringNotEquals"` + tag, false, true, true},
		{"Allow", when + `{"ArnLike"` + path, false, false, false},
		{"Allow", when + `{"ArnNotLike"` + path, false, true, true},
		{"Allow", when + `{"ArnEquals"` + name, true, false, false},
	} {
		statements := `{"Effect":"` + c.effect + `",` + c.who + `,"Action":"s3:GetObject","Resource":"arn:aws:s3:::box/*"}`
		if c.effect == "Deny" {
			statements = open + statements
		}
		b := &ais.Bucket{ID: 1, Name: "box", Owner: RootID, Properties: map[string]string{PolicyProperty: `{"Statement":[` + statements + `]}`}}
		for u, want := range map[*User]bool{guest: c.guest, staff: c.staff, nil: c.nobody} {
			facts := Facts{User: u}
			err := NewJudge(BucketOwnerEnforced).Allow(&Request{User: u, Action: "s3:GetObject", Bucket: b, Key: "k", Value: facts.Value})
			if (err == nil) != want || err != nil && !ais.IsKind(err, ais.Denied) {
				t.Errorf("%s %s for %+v: got %v, want allowed %t", c.effect, c.who, u, err, want)
			}
		}
	}
}

func TestDenyOfIAMActions(t *testing.T) {
	for statement, want := range map[string]bool{
		`"Action":"iam:CreateAccessKey","Resource":"*"`:                          true,
		`"Action":"iam:DeleteAccessKey","Resource":"*"`:                          false,
		`"Action":"iam:*","Resource":"arn:aws:iam::*:user/${aws:username}"`:      true,
		`"Action":"iam:*","Resource":"arn:aws:iam::*:user/contractors/*"`:        true,
		`"Action":"iam:*","Resource":"arn:aws:iam::*:user/staff"`:                false,
		`"Action":"iam:*","NotResource":"arn:aws:iam::*:user/${aws:username}"`:   false,
		`"Action":"iam:*","NotResource":"arn:aws:iam::*:user/*/${aws:username}"`: false,
		`"NotAction":"s3:*","Resource":"*"`:                                      true,
		`"NotAction":["s3:*","ais:ManageOwnKeys"],"Resource":"*"`:                false,
	} {
		p := parsed(t, `{"Statement":{"Effect":"Deny",`+statement+`}}`)
		for _, r := range []Request{
			{User: &User{Name: "guest", Policies: []*policy.Policy{p}}},
			{User: &User{Name: "guest", Limit: KeyLimit{Policy: p}}},
			{User: &User{Name: "guest"}, Session: p},
		} {
			r.Action = "iam:CreateAccessKey"
			r.Value = (&Facts{User: r.User}).Value
			if err := DeniedOn(&r, Entity{Kind: "user", Name: "guest", Path: "/contractors/"}); (err != nil) != want {
				t.Errorf("%s: got %v, want denied %t", statement, err, want)
			}
		}
	}
}
