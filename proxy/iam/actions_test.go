package iam

import (
	"testing"

	language "github.com/ais/ais/internal/policy"
)

func TestPoliciesKnowEveryAction(t *testing.T) {
	for name := range actions {
		p, err := language.Parse([]byte(`{"Statement":{"Effect":"Deny","Action":"iam:` + name + `","Resource":"*"}}`))
		if err != nil {
			t.Fatal(err)
		}
		if warnings := p.Warnings(); len(warnings) > 0 {
			t.Errorf("a Deny of %s: got %q, want no warning", name, warnings)
		}
	}
}
