package minioiam

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ais/ais/internal/policy/miniopolicy"
)

func sample(dir string) fstest.MapFS {
	tree := fstest.MapFS{}
	for name, text := range map[string]string{
		"policies": `{"odd":{"Statement":[{"Effect":"Deny","Action":"s3:*","Resource":"*","Unless":1}]},"diagnostics":{"Statement":[]}}`,
		"users":    "\ufeff" + `{"alice":{"secretKey":"alice-secret","status":"enabled"},"bob":{"secretKey":"bob-secret","status":"paused"}}`,
		"groups":   `{"off":{"status":"disabled","members":["alice"]}}`,
		"svcaccts": `{"A":{"parent":"alice","secretKey":"a","status":"on","claims":{"sa-policy":"inherited-policy"},"expiration":"1970-01-01T00:00:00Z"},
			"B":{"parent":"bob","secretKey":"b","status":"on","claims":{"sa-policy":"inherited-policy"}},
			"EXPIRES":{"parent":"alice","secretKey":"c","status":"on","claims":{"sa-policy":"inherited-policy"},"expiration":"2020-01-01T00:00:00Z"},
			"ROOT":{"parent":"minioadmin","secretKey":"d","status":"on","claims":{"sa-policy":"inherited-policy"}}}`,
		"user_mappings":  `{"alice":{"policy":"odd, absent"},"uid=x":{"policy":"odd"}}`,
		"group_mappings": `{"off":{"policy":"odd"}}`,
	} {
		tree[dir+name+".json"] = &fstest.MapFile{Data: []byte(text)}
	}
	return tree
}

func TestPlan(t *testing.T) {
	for _, dir := range []string{"", "iam-assets/", "old-iam-info/iam-assets/"} {
		e, err := Read(sample(dir))
		if err != nil {
			t.Fatal(err)
		}
		p := e.Plan(miniopolicy.Options{})
		got := fmt.Sprint(p.Users, p.Groups, len(p.Policies), p.Policies[0].Broken)
		for _, n := range p.Notes {
			got += " " + n.Name
		}
		const want = "[{alice [odd] [off] [{alice alice-secret false <nil> <nil>} {A a false <nil> <nil>}]} " +
			"{bob [] [] [{bob bob-secret true <nil> <nil>} {B b true <nil> <nil>}]}] [{off [odd] true}] 1 true" +
			" off EXPIRES ROOT alice uid=x odd"
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
	}
}

func planOf(t *testing.T, ldap bool, files map[string]string) *Plan {
	t.Helper()
	tree := sample("")
	for name, text := range files {
		tree[name+".json"] = &fstest.MapFile{Data: []byte(text)}
	}
	e, err := Read(tree)
	if err != nil {
		t.Fatal(err)
	}
	e.LDAP = ldap
	return e.Plan(miniopolicy.Options{})
}

func TestLDAPShutsOutLocalUsers(t *testing.T) {
	for sign, p := range map[string]*Plan{
		"the configuration":      planOf(t, true, nil),
		"the policy of an entry": planOf(t, false, map[string]string{"stsuser_mappings": `{"uid=x,dc=test":{"policy":"odd"}}`}),
	} {
		alice := p.Users[0]
		if !alice.Keys[0].Disabled || !alice.Keys[1].Disabled || !strings.Contains(fmt.Sprint(p.Notes), "while it uses LDAP") {
			t.Errorf("by %s: got the keys %v and the notes %v", sign, alice.Keys, p.Notes)
		}
	}
}

func TestUserOfSiloLacksTheGroupsOfItsPredecessor(t *testing.T) {
	p := planOf(t, false, map[string]string{
		"users": `{"alice":{"secretKey":"alice-secret","status":"enabled","revokedBefore":"2026-10-02T00:00:00Z"}}`,
		"groups": `{"before":{"status":"enabled","members":["alice"],"memberGrants":{"alice":"2026-10-01T00:00:00Z"}},
			"after":{"status":"enabled","members":["alice"],"memberGrants":{"alice":"2026-10-03T00:00:00Z"}},
			"undated":{"status":"enabled","members":["alice"]}}`,
	})
	if got := fmt.Sprint(p.Users[0].Groups); got != "[after]" {
		t.Errorf("got the groups %s, want [after]", got)
	}
}

func TestReadRefuses(t *testing.T) {
	for want, damage := range map[string]func(fstest.MapFS){
		"has no groups.json":   func(tree fstest.MapFS) { delete(tree, "groups.json") },
		"not an IAM export":    func(tree fstest.MapFS) { clear(tree) },
		"more than one export": func(tree fstest.MapFS) { maps.Copy(tree, sample("other/")) },
		"users.json: invalid":  func(tree fstest.MapFS) { tree["users.json"].Data = tree["users.json"].Data[:38] },
	} {
		tree := sample("")
		damage(tree)
		if _, err := Read(tree); err == nil || !strings.Contains(err.Error(), want) || strings.Contains(err.Error(), "alice-") {
			t.Errorf("got %v, want %q and no secret", err, want)
		}
	}
}
