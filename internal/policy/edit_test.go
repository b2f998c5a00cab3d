package policy

import (
	"strings"
	"testing"
)

func every([]byte) bool { return true }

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
		if got := DropPrincipals(document(before), every, func(name string) bool { return name == "gone" }); got != document(after) {
			t.Errorf("%s: got %s, want %s", before, got, document(after))
		}
	}
}

func TestDropPrincipalsKeepsTheMeaningOfStatementsThatItPassesOver(t *testing.T) {
	t.Parallel()
	const (
		dropped  = `{"Effect":"Allow","Principal":"gone","Action":"s3:*","Resource":"arn:aws:s3:::b/*"}`
		repeated = `{"Effect":"Deny","Effect":"Allow","Principal":"a","Principal":"b","Action":"s3:*","Resource":"arn:aws:s3:::b/*"}`
		garbled  = `{"Effect":"Allow","Principal":"a","Action":"s3:*","Resource":"arn:aws:s3:::b/` + "\xff" + `"}`
	)
	document := func(statements ...string) string { return `{"Statement":[` + strings.Join(statements, ",") + `]}` }
	selected := func(statement []byte) bool { return string(statement) == dropped }
	superseded := `{"Statement":[` + repeated + `],"Statement":[` + dropped + `]}`
	for before, after := range map[string]string{
		document(repeated, dropped): document(repeated),
		document(dropped, garbled):  document(dropped, garbled),
		superseded:                  superseded,
	} {
		if got := DropPrincipals(before, selected, func(name string) bool { return name == "gone" }); got != after {
			t.Errorf("got %s, want %s", got, after)
		}
	}
}

func TestDropPrincipalsNeverLengthensAPolicy(t *testing.T) {
	t.Parallel()
	const odd = "<&>\u2028\u2029"
	document := func(principals string) string {
		return `{"Id":"` + odd + `","Statement":[{"Action":"s3:*","Effect":"Allow","Principal":[` + principals + `],"Resource":"arn:aws:s3:::b/` + odd + `"}]}`
	}
	got := DropPrincipals(document(`"gone","`+odd+`"`), every, func(name string) bool { return name == "gone" })
	if want := document(`"` + odd + `"`); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
