package policy

import (
	"strings"
	"testing"
)

func TestWarningsNameRestrictionsThatCannotMatch(t *testing.T) {
	const (
		deny  = `"Effect":"Deny","Resource":"*",`
		allow = `"Effect":"Allow","Resource":"*",`
		all   = `"Action":"*","Condition":`
	)
	for statement, want := range map[string]string{
		deny + `"Action":["s3:Delete*","s3:ListAllMy*","iam:*AccessKey*","ais:*","sts:*"]`: "",
		allow + `"Action":["s3:ListAccessPoints","admin:*"]`:                               "",
		deny + `"Action":"s3:DeleteObjects"`:                                               `"s3:deleteobjects"`,
		deny + `"Action":"s3:ForceDeleteBucket"`:                                           `"s3:forcedeletebucket"`,
		deny + `"Action":"iam:CreateAccesKey"`:                                             `"iam:createacceskey"`,
		deny + `"Action":"admin:*"`:                                                        `"admin:*"`,
		allow + `"Action":"s3:GetObjekt"`:                                                  `did you mean "s3:GetObject"?`,
		allow + `"Action":["s3:ListAllMyBuckets","s3:ReplicateTags","s3:GetObjek*"]`:       "",
		allow + `"NotAction":"s3:Delte*"`:                                                  `"s3:delte*"`,
		allow + `"Action":"ais-admin:View"`:                                                `"ais-admin:view"`,

		deny + all + `{"Null":{"s3:ExistingObjectTag/a":"false"}}`:                     "",
		deny + all + `{"StringNotEquals":{"aws:SourceVpce":"v"}}`:                      "",
		allow + all + `{"StringEquals":{"aws:SourceVpce":"v"}}`:                        "",
		deny + all + `{"Bool":{"SecureTransport":"false"}}`:                            `"securetransport", so the Deny never`,
		deny + all + `{"Bool":{"aws:MultiFactorAuthPresent":"false"}}`:                 "the Deny never applies",
		allow + all + `{"StringNotEquals":{"aws:SourceVpce":"v"}}`:                     "does not narrow",
		allow + all + `{"BoolIfExists":{"aws:MultiFactorAuthPresent":"true"}}`:         "does not narrow",
		allow + all + `{"Bool":{"SecureTransport":"true"}}`:                            "is unknown",
		deny + `"Action":"s3:GetObject","Condition":{"StringLike":{"s3:prefix":"a"}}`:  `"s3:prefix"`,
		deny + `"Action":"s3:List*","Condition":{"StringLike":{"s3:prefix":"a"}}`:      "",
		deny + all + `{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/x/*"}}`:      "",
		deny + all + `{"StringLike":{"aws:PrincipalArn":["*guest","arn:aws:iam::*"]}}`: "",
		deny + all + `{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:role/x"}}`:        "role/x",
		allow + all + `{"StringNotEquals":{"aws:PrincipalAccount":"123456789012"}}`:    "123456789012",

		`"Effect":"Deny","Action":"s3:*Object","Resource":"arn:aws:s3:::box*"`:                "",
		`"Effect":"Deny","Action":"s3:GetObject","Resource":"arn:aws:s3:::${aws:username}/*"`: "",
		`"Effect":"Deny","Action":"iam:*","Resource":"arn:aws:iam::*:user/${aws:username}"`:   "",
		`"Effect":"Deny","Action":"s3:DeleteObject","Resource":"arn:aws:s3:::box"`:            "none of the resources",
		`"Effect":"Deny","Action":"s3:DeleteBucket","Resource":"arn:aws:s3:::box/*"`:          "none of the resources",
		`"Effect":"Deny","Action":"iam:*","Resource":"arn:aws:s3:::*"`:                        "none of the resources",
		`"Effect":"Deny","Action":"iam:*","Resource":"arn:aws:iam::123456789012:user/*"`:      "cannot exist",
		`"Effect":"Allow","Action":"*","NotResource":"arn:aws:s3:::Payroll/*"`:                "cannot exist",
		`"Effect":"Deny","Action":"*","Resource":"arn:aws:s3:::box/${aws:user}/*"`:            `"aws:user"`,
	} {
		p, err := Parse([]byte(`{"Statement":{` + statement + `}}`))
		checkWarnings(t, statement, p, err, want)
	}
	for statement, want := range map[string]string{
		`"Effect":"Deny","Principal":["arn:aws:iam::000000000000:root","ann"]`: "",
		`"Effect":"Allow","Principal":"arn:aws:iam::123456789012:root"`:        "",
		`"Effect":"Deny","Principal":"arn:aws:iam::123456789012:root"`:         "123456789012",
		`"Effect":"Deny","Principal":{"Service":"s3.amazonaws.com"}`:           "s3.amazonaws.com",
	} {
		p, err := ParseBucket([]byte(`{"Statement":{"Action":"s3:*","Resource":"arn:aws:s3:::box/*",`+statement+`}}`), "box", nil)
		checkWarnings(t, statement, p, err, want)
	}
}

func checkWarnings(t *testing.T, statement string, p *Policy, err error, want string) {
	t.Helper()
	if err != nil {
		t.Fatalf("%s: %v", statement, err)
	}
	if got := strings.Join(p.Warnings(), "; "); !strings.Contains(got, want) || (got == "") != (want == "") {
		t.Errorf("%s: got %q, want %q", statement, got, want)
	}
}
