package grants

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
)

func statementFor(principal, actions, resources, condition string) string {
	resources = strings.ReplaceAll(resources, "@", "arn:aws:s3:::box")
	if condition != "" {
		condition = `,"Condition":` + condition
	}
	return fmt.Sprintf(`{"Effect":"Allow","Principal":%s,"Action":%s,"Resource":%s%s}`, principal, actions, resources, condition)
}

func TestPrivateClosesOrNamesWhatIsOpen(t *testing.T) {
	const all, get, list = `"*"`, `"s3:GetObject"`, `"s3:ListBucket"`
	const deny = `{"Effect":"Deny","Principal":"*","Action":"s3:PutObject","Resource":"arn:aws:s3:::box/site/*"}`
	for _, c := range []struct {
		name, statement, prefix string
		stays                   string // a part of what is left of the statement; "" if nothing is
		open                    string // a part of the reason why the prefix is still open; "" if it is not
	}{
		{"the console's template", statementFor(all, `["s3:GetObject"]`, `["@/*"]`, ""), "", "", ""},
		{"a wider prefix", statementFor(all, get, `"@/*"`, ""), "site/", "box/*", "anyone can download below box/"},
		{"a narrower prefix", statementFor(`{"AWS":["*"]}`, `"s3:*"`, `"@/site/a/*"`, ""), "site/", "", ""},
		{"two folders", statementFor(all, get, `["@/site/*","@/docs/*"]`, ""), "site/", `["arn:aws:s3:::box/docs/*"]`, ""},
		{"a bucket without its action", statementFor(all, get, `["@","@/site/*"]`, ""), "site/", "", ""},
		{"a listing of all keys", statementFor(all, `"s3:*"`, `["@","@/site/*"]`, ""), "site/", `["arn:aws:s3:::box"]`, "statement 2"},
		{"listings of two folders", statementFor(all, list, `"@"`, `{"StringEquals":{"s3:prefix":["site/","docs/"]}}`), "site/", `["docs/"]`, ""},
		{"a listing of a shorter prefix", statementFor(all, list, `"@"`, `{"StringEquals":{"s3:prefix":"s"}}`), "site/", `"s"`, "statement 2"},
		{"a pattern", statementFor(all, get, `"@/*.jpg"`, ""), "site/", "*.jpg", "*.jpg"},
		{"a condition", statementFor(all, get, `"@/site/*"`, `{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"}}`), "site/", "10.0.0.0", "10.0.0.0"},
		{"a condition on the user", statementFor(all, get, `"@/site/*"`, `{"StringEquals":{"aws:username":"ann"}}`), "", "ann", ""},
		{"home folders", statementFor(all, get, `"@/${aws:username}/*"`, ""), "", "aws:username", ""},
		{"a user", statementFor(`"ann"`, get, `"@/site/*"`, ""), "", "ann", ""},
	} {
		before := &ais.Bucket{ID: 1, Name: "box", Properties: map[string]string{access.PolicyProperty: `{"Statement":[` + deny + "," + c.statement + `]}`}}
		after, err := MakePrivate(before, c.prefix)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		document := after.Properties[access.PolicyProperty]
		if !strings.Contains(document, deny) || !strings.Contains(document, c.stays) || strings.Contains(document, "Allow") != (c.stays != "") {
			t.Errorf("%s: got %s, want the Deny, and of the Allow %q", c.name, document, c.stays)
		}
		rules, err := access.NewJudge(access.BucketOwnerEnforced).Rules(&after)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		if open := strings.Join(StillOpen(rules, "box", c.prefix), "; "); !strings.Contains(open, c.open) || (open == "") != (c.open == "") {
			t.Errorf("%s: still open: %q, want %q", c.name, open, c.open)
		}
	}
}

func TestPublicNamesWhatStillRefusesDownloads(t *testing.T) {
	const all, get = `"*"`, `"s3:GetObject"`
	for _, c := range []struct{ name, principal, actions, resources, condition, want string }{
		{"the same prefix", all, get, `"@/site/*"`, "", "refused"},
		{"a wider prefix", all, `"s3:*"`, `["@","@/*"]`, "", "refused"},
		{"a narrower prefix", all, get, `"@/site/a/*"`, "", "warned"},
		{"a pattern", all, get, `"@/*.key"`, "", "warned"},
		{"a condition", all, get, `"@/*"`, `{"NotIpAddress":{"aws:SourceIp":"10.0.0.0/8"}}`, "warned"},
		{"a condition on the user", all, get, `"@/*"`, `{"StringEquals":{"aws:username":"ann"}}`, ""},
		{"another prefix", all, get, `"@/docs/*"`, "", ""},
		{"another action", all, `"s3:PutObject"`, `"@/*"`, "", ""},
		{"a user", `"ann"`, get, `"@/*"`, "", ""},
	} {
		deny := strings.Replace(statementFor(c.principal, c.actions, c.resources, c.condition), "Allow", "Deny", 1)
		b := &ais.Bucket{ID: 1, Name: "box", Properties: map[string]string{access.PolicyProperty: `{"Statement":[` + deny + `]}`}}
		rules, err := access.NewJudge(access.BucketOwnerEnforced).Rules(b)
		if err != nil {
			t.Fatalf("%s: %v", c.name, err)
		}
		warnings, err := CheckPublic(rules, "box", "site/")
		if (err != nil) != (c.want == "refused") || (len(warnings) > 0) != (c.want == "warned") {
			t.Errorf("%s: got %q, %v, want %q", c.name, warnings, err, c.want)
		}
	}
	var restricted access.Rules
	restricted.Block.RestrictPublicBuckets = true
	if _, err := CheckPublic(&restricted, "box", ""); !ais.IsKind(err, ais.Denied) {
		t.Errorf("with RestrictPublicBuckets: got %v, want a refusal", err)
	}
}

func TestPublicPrefixesAreReadBack(t *testing.T) {
	b := ais.Bucket{ID: 1, Name: "box"}
	want := []PublicPrefix{{Prefix: "a?/", List: true}, {Prefix: "b/"}}
	for _, p := range append([]PublicPrefix{{Prefix: "b/", List: true}}, want...) {
		next, err := MakePublic(&b, p)
		if err != nil {
			t.Fatal(err)
		}
		b = next
	}
	rules, err := access.NewJudge(access.BucketOwnerEnforced).Rules(&b)
	if err != nil {
		t.Fatal(err)
	}
	if got, others := PublicPrefixes(rules.Policy, "box"), OtherOpenings(rules, "box"); !slices.Equal(got, want) || others != nil {
		t.Errorf("got %v and %q, want only %v", got, others, want)
	}
}
