package policy

import (
	"strings"
	"testing"
)

// The control state stores the results, so they are the same in every release, also for odd and invalid documents.
// In these, NEW stands for a name that is replaced and OLD for one that stays.
func TestRenameGranteesKeepsItsResults(t *testing.T) {
	t.Parallel()
	rename := strings.NewReplacer("alice", "other").Replace
	for _, pattern := range []string{
		` { "Statement" : [ { "Effect" : "Allow" , "Principal" : { "AWS" : [ "a\"]}\\" , "NEW" ] } } ] } `,
		`{"Id":"OLD","Statement":{"Sid":"OLD","Pr\u0069ncipal":[null,1e3,["NEW"],{"OLD":"NEW"}]}}`,
		`{"Statement":{"Principal":"NEW"},"Statement":[null,"OLD",[{"Principal":"OLD"}],{"Principal":"NEW"}]}`,
		`{"Statement":{"Principal":"OLD","NotPrincipal":"NEW","Effect":"\u0044eny"}}`,
		`{"Statement":{"Effect":"Deny","effect":"Allow","Principal":"NEW"}}`,
		`{"Statement":{"Effect":"Deny","Effect":null,"Principal":"OLD"}}`,
		`{"Statement":{"Effect":1,"Effect":"Allow","Principal":"OLD"}}`,
		`{"Statement":{"Principal":"NEW"}} more`,
		`{"Statement":{"Principal":"OLD"},"Id":}`,
		`{"Statement":{"Principal":"OLD"}`,
		``,
	} {
		document := strings.NewReplacer("NEW", "alice", "OLD", "alice").Replace(pattern)
		want := strings.NewReplacer("NEW", "other", "OLD", "alice").Replace(pattern)
		if got := RenameGrantees([]byte(document), every, rename); string(got) != want {
			t.Errorf("got %s, want %s", got, want)
		}
	}
}
