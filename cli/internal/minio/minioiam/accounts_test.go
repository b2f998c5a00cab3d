package minioiam

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais/internal/policy/miniopolicy"
)

func TestServiceAccountKeepsItsLimits(t *testing.T) {
	t.Parallel()
	const (
		reads    = `{"Statement":[{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::b/*"}]}`
		inherits = `"claims":{"sa-policy":"inherited-policy"}`
	)
	for account, want := range map[string]string{
		inherits + `,"sessionPolicy":null,"expiration":"1970-01-01T00:00:00Z"`:                           "expires <nil>, policy false",
		inherits + `,"expiration":"2200-01-01T00:00:00Z"`:                                                "expires 2200-01-01",
		`"claims":{"sa-policy":"inherited-policy","exp":7000000000},"expiration":"2200-01-01T00:00:00Z"`: "expires 2191-10-27",
		`"claims":{"sa-policy":"inherited-policy","exp":"soon"}`:                                         "cannot be read",
		inherits + `,"expiration":"2001-01-01T00:00:00Z"`:                                                "has expired",
		`"sessionPolicy":` + reads:                                                                       "policy true",
		`"claims":{"sessionPolicy":"` + base64.StdEncoding.EncodeToString([]byte(reads)) + `"}`:          "policy true",
		`"claims":{"sa-policy":"embedded-policy"}`:                                                       "the export lacks",
		`"sessionPolicy":{"Statement":[{"Effect":"Allow","Action":"admin:Heal"}]}`:                       "allows nothing",
		`"sessionPolicy":{"Statement":[{"Effect":"Maybe"}]}`:                                             "its policy",
	} {
		a := serviceAccount{SecretKey: "secret"}
		if err := json.Unmarshal([]byte("{"+account+"}"), &a); err != nil {
			t.Fatal(err)
		}
		k, _, err := a.key("name", miniopolicy.Options{})
		got := fmt.Sprintf("expires %v, policy %t", k.Expires, k.Policy != nil)
		if err != nil {
			got = err.Error()
		}
		if !strings.Contains(got, want) {
			t.Errorf("%s: got %q, want %q", account, got, want)
		}
	}
}
