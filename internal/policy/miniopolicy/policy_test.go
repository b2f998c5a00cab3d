package miniopolicy

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais/internal/policy"
)

func TestTranslate(t *testing.T) {
	const all = `{"Effect":"Allow","Action":"s3:*","Resource":"@*"},`
	for _, c := range []struct {
		statements      string
		allows, refuses []string // action and resource
		loses           bool
	}{
		{`{"Effect":"Allow","Action":"s3:*","Resource":["@b","@b/*"]}`, []string{"CreateBucket b", "PutObjectAcl b/k"}, []string{"GetObject c/k"}, false},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b/home/*"}`, []string{"PutObject b/home/k"}, []string{"PutObjectAcl b/home/k", "ListBucket b"}, false},
		{`{"Effect":"Allow","Action":null,"NotAction":["s3:Delete*"],"Resource":"@*"}`, []string{"PutObject b/k"}, []string{"DeleteObject b/k"}, true},
		{`{"Effect":"Allow","NotAction":"s3:Delete*","Resource":"@*"}`, []string{"GetObjectVersion b/k"}, []string{"DeleteObject b/k", "CreateBucket b"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","Resource":["@*-logs","@*-logs/*","@b"]}`, []string{"ListBucket b"}, []string{"ListBucket a-logs"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","NotResource":"@b/*"}`, []string{"ListBucket c"}, []string{"ListBucket b"}, false},
		{`{"Effect":"Allow","Action":"s3:GetObject","NotResource":"@b/${jwt:sub}/*"}`, []string{"GetObject c/k"}, []string{"GetObject b/x/k"}, true},
		{`{"Effect":"Allow","Action":"s3:GetObject","Resource":"@*","Condition":{"StringNotEquals":{"jwt:groups":"x"}}}`, nil, []string{"GetObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:ListBucket","Resource":"@b/"}`, []string{"ListBucket b", "ListAllMyBuckets *"}, []string{"ListBucket c", "ListAllMyBuckets c"}, false},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b*/"}`, nil, []string{"GetObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:PutObject","Resource":"@b/*"}`, []string{"PutObject b/k"}, []string{"PutObjectTagging b/k", "ListAllMyBuckets *"}, true},
		{`{"Effect":"Allow","Action":["admin:*"]}`, nil, []string{"GetObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:GetObject","Resource":"@b/${ldap:user}/*"}`, []string{"GetObject b/k"}, []string{"GetObjectVersion b/x/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutBucketPolicy","Resource":"@b"}`, []string{"PutObject b/k"}, []string{"PutBucketAcl b", "PutObjectAcl b/k"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"StringEquals":{"aws:userid":"alice"}}}`, nil, []string{"PutObject b/k"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"StringEquals":{"aws:groups":"x"}}}`, nil, []string{"PutObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"Bool":{"aws:SecureTransport":[true]}}}`, []string{"PutObject b/k"}, nil, false},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b/*"}`, []string{"PutObject b/k", "ListBucket b", "GetBucketPolicy b"},
			[]string{"CreateBucket b", "DeleteBucket b", "PutBucketPolicy b", "PutLifecycleConfiguration b", "PutBucketVersioning b", "PutBucketAcl b", "PutObjectAcl b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:*","Resource":["@a","@a/*","@b/*"]}`, []string{"CreateBucket a", "PutObject b/k"}, []string{"PutBucketPolicy b"}, true},
		{`{"Effect":"Allow","Action":"s3:*","Resource":["@b*","@bb/*"]}`, []string{"PutBucketPolicy bb"}, nil, false},
		{`{"Effect":"Allow","Action":"s3:PutBucketTagging","Resource":["@*/*","@b/"]}`, nil, []string{"PutBucketTagging b"}, true},
		{`{"Effect":"Allow","NotAction":"s3:GetObjectVersion","Resource":"@b/k*"}`, []string{"PutObject b/k"}, []string{"GetObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:*","Resource":"@b/*","Condition":{"StringNotEquals":{"s3:ExistingObjectTag/a":"b"}}}`, []string{"GetObject b/k"}, []string{"DeleteObject b/k"}, true},
		{`{"Effect":"Allow","Action":"s3:GetObject","Resource":"@b/*","Condition":{"Null":{"aws:Referer":true}}}`, nil, []string{"GetObject b/k"}, false},
		{`{"Effect":"Allow","Action":"s3:ListBucket","Resource":"@b","Condition":{"NumericNotEquals":{"s3:max-keys":5}}}`, nil, []string{"ListBucket b"}, true},
		{`{"Effect":"Allow","Action":"s3:GetObject","Resource":"@b/*","Condition":{"ArnNotLike":{"aws:Referer":"x"}}}`, nil, []string{"GetObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"*Object","Resource":"@b/*"}`, nil, []string{"GetObject b/k"}, true},
		{all + `{"Effect":"Deny","Action":"*","Resource":"@b/*"}`, nil, []string{"GetObject c/k"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@b/sec"}`, []string{"PutObject b/sec/k"}, []string{"PutObject b/sec/"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@b/??"}`, nil, []string{"PutObject b/ä"}, true},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"ForAnyValue:StringNotEquals":{"s3:RequestObjectTagKeys":"a"}}}`, nil, []string{"PutObject b/k"}, false},
		{all + `{"Effect":"Deny","Action":"s3:PutObject","Resource":"@*","Condition":{"StringEquals":{"aws:Referer":""}}}`, nil, []string{"PutObject b/k"}, false},
	} {
		document, losses, err := Translate([]byte(`{"Statement":[`+strings.ReplaceAll(c.statements, "@", policy.ResourcePrefix)+`]}`), Options{})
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

func TestManyFoldersFitAndAreNotedOnce(t *testing.T) {
	var statements []string
	for i := range 200 {
		statements = append(statements, fmt.Sprintf(`{"Effect":"Allow","Action":["s3:*","s3:HeadBucket"],"Resource":"@b/team%d/*"}`, i))
	}
	if _, losses, err := Translate(documentOf(strings.Join(statements, ",")), Options{}); err != nil || len(losses) != 1 {
		t.Errorf("got %v and the losses %q", err, losses)
	}
}

func TestKeyOfRootHasNoUserName(t *testing.T) {
	source := documentOf(`{"Effect":"Allow","Action":"s3:GetObject","Resource":"@b/${aws:username}/*"},
		{"Effect":"Allow","Action":"s3:GetObject","Resource":"@*","Condition":{"StringNotEquals":{"aws:username":"minioadmin"}}}`)
	if translated, losses, err := Translate(source, Options{OfRoot: true}); translated != nil || len(losses) != 2 || err != nil {
		t.Errorf("got %s, %q and %v, want both statements dropped", translated, losses, err)
	}
}

func TestTheReportNamesWhatAPatternForObjectsLoses(t *testing.T) {
	_, losses, err := Translate(documentOf(`{"Effect":"Allow","Action":"s3:*","Resource":"@b/*"}`), Options{})
	report := strings.Join(losses, "\n")
	if err != nil || !strings.Contains(report, "BUCKET/* gives no action that creates or changes the bucket") || !strings.Contains(report, "s3:PutBucketPolicy,") {
		t.Errorf("got %v and the report %q", err, report)
	}
}
