package policy

import "testing"

func TestDropPrincipals(t *testing.T) {
	t.Parallel()
	document := func(middle string) string {
		if middle == "" {
			return ""
		}
		return `{"Statement":[{"Action":"s3:*",` + middle + `,"Resource":"arn:aws:s3:::b/*"}]}`
	}
	for before, after := range map[string]string{
		`"Effect":"Allow","Principal":"gone"`:                                 ``,
		`"Effect":"Allow","Principal": "kept"`:                                `"Effect":"Allow","Principal": "kept"`,
		`"Effect":"Allow","Principal":["gone","kept"]`:                        `"Effect":"Allow","Principal":["kept"]`,
		`"Effect":"Deny","Principal":{"AWS":"gone","CanonicalUser":["kept"]}`: `"Effect":"Deny","Principal":{"CanonicalUser":["kept"]}`,
		`"Effect":"Deny","NotPrincipal":{"AWS":"gone"}`:                       `"Effect":"Deny","Principal":"*"`,
		`"Effect":"Deny","Principal":"kept","Principal":"gone"`:               `"Effect":"Deny","Principal":"kept","Principal":"gone"`,
	} {
		if got := DropPrincipals(document(before), func(name string) bool { return name == "gone" }); got != document(after) {
			t.Errorf("%s: got %s, want %s", before, got, document(after))
		}
	}
}
