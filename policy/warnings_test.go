package policy

import (
	"strings"
	"testing"
)

func TestWarningsNameLikelyMisspellings(t *testing.T) {
	for statement, want := range map[string]string{
		`"Effect":"Deny","Action":["s3:Delete*","s3:ListAllMy*","admin:*"]`:                    "",
		`"Effect":"Allow","Action":"s3:ListAccessPoints"`:                                      "",
		`"Effect":"Deny","Action":"*","Condition":{"Null":{"s3:ExistingObjectTag/a":"false"}}`: "",
		`"Effect":"Deny","Action":"s3:DeleteObjects"`:                                          `"s3:deleteobjects"`,
		`"Effect":"Allow","NotAction":"s3:Delte*"`:                                             `"s3:delte*"`,
		`"Effect":"Deny","Action":"*","Condition":{"Bool":{"SecureTransport":"false"}}`:        `"securetransport"`,
	} {
		p, err := Parse([]byte(`{"Statement":{"Resource":"*",` + statement + `}}`))
		if err != nil {
			t.Fatal(err)
		}
		if got := strings.Join(p.Warnings(), "; "); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%s: got %q, want %q", statement, got, want)
		}
	}
}
