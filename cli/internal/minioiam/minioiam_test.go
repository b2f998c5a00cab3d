package minioiam

import (
	"fmt"
	"maps"
	"strings"
	"testing"
	"testing/fstest"

	"github.com/ais/ais/policy"
)

func TestTranslate(t *testing.T) {
	const all = `{"Effect":"Allow","Action":"s3:*","Resource":"@*"},`
	for _, c := range []struct {
		statements      string
		allows, refuses []string // action and resource
		loses           bool
	}{
		{`{"Effect":"Allow","Action":"s3:*","Resource":["@b","@b/*"]}`, []string{"CreateBucket b", "PutObjectAcl b/k"}, []string{"GetObject c/k"}, false},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b/home/*"}`, []string{"PutObject b/home/k"}, []string{"PutObjectAcl b/home/k", "ListBucket b"}, true},
		{`{"Effect":"Allow","NotAction":"s3:Delete*","Resource":"@*"}`, []string{"GetObjectVersion b/k"}, []string{"DeleteObject b/k", "CreateBucket b"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","Resource":["@*-logs","@*-logs/*","@b"]}`, []string{"ListBucket b"}, []string{"ListBucket a-logs"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","NotResource":"@b/*"}`, []string{"ListBucket c"}, []string{"ListBucket b"}, false},
		{`{"Effect":"Allow","Action":"s3:GetObject","NotResource":"@b/${jwt:sub}/*"}`, []string{"GetObject c/k"}, []string{"GetObject b/x/k"}, true},
		{`{"Effect":"Allow","Action":"s3:GetObject","Resource":"@*","Condition":{"StringNotEquals":{"jwt:groups":"x"}}}`, nil, []string{"GetObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","Resource":"@b/"}`, []string{"ListBucket b", "ListAllMyBuckets *"}, []string{"ListBucket c"}, false},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b*/"}`, nil, []string{"GetObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:PutObject","Resource":"@b/*"}`, []string{"PutObject b/k"}, []string{"PutObjectTagging b/k", "ListAllMyBuckets *"}, true},
		{`{"Effect":"Allow","Action":["admin:*"]}`, nil, []string{"GetObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:GetObject","Resource":"@b/${ldap:user}/*"}`, []string{"GetObject b/k"}, []string{"GetObjectVersion b/x/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutBucketPolicy","Resource":"@b"}`, []string{"PutObject b/k"}, []string{"PutBucketAcl b"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"StringEquals":{"aws:userid":"alice"}}}`, nil, []string{"PutObject b/k"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"StringEquals":{"aws:groups":"x"}}}`, nil, []string{"PutObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"Bool":{"aws:SecureTransport":[true]}}}`, []string{"PutObject b/k"}, nil, false},
	} {
		document, losses, err := translate([]byte(`{"Statement":[` + strings.ReplaceAll(c.statements, "@", policy.ResourcePrefix) + `]}`))
		if err != nil || (len(losses) > 0) != c.loses {
			t.Errorf("%s: got %v and the losses %q", c.statements, err, losses)
		}
		allowed := func(request string) bool {
			p, err := policy.Parse(document)
			action, resource, _ := strings.Cut(request, " ")
			return err == nil && p.Evaluate(&policy.Request{Action: "s3:" + action, Resource: policy.ResourcePrefix + resource,
				Value: func(key string) []string { return map[string][]string{"aws:username": {"alice"}}[key] }}) == policy.Allow
		}
		for want, requests := range map[bool][]string{true: c.allows, false: c.refuses} {
			for _, request := range requests {
				if allowed(request) != want {
					t.Errorf("%s: %s: want allowed = %t by %s", c.statements, request, want, document)
				}
			}
		}
	}
}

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
		p := e.Plan()
		got := fmt.Sprint(p.Users, p.Groups, len(p.Policies), p.Policies[0].Broken)
		for _, n := range p.Notes {
			got += " " + n.Name
		}
		const want = "[{alice [odd] [off] [{alice alice-secret false <nil> <nil>} {A a false <nil> <nil>}]} " +
			"{bob [] [] [{bob bob-secret true <nil> <nil>} {B b true <nil> <nil>}]}] [{off []}] 1 true" +
			" off EXPIRES ROOT alice uid=x odd"
		if got != want {
			t.Errorf("got  %s\nwant %s", got, want)
		}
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
