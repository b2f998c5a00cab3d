package miniopolicy

import (
	"strings"
	"testing"

	"github.com/ais/ais/internal/policy"
)

func TestBucketPolicyNeverGrantsMore(t *testing.T) {
	t.Parallel()
	const reads = `{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@b/*"}`
	for _, c := range []struct {
		statements string
		anonymous  bool // may get b/key
		loss       string
	}{
		{reads, true, ""},
		{`{"Effect":"Allow","Principal":{"AWS":["*"]},"Action":"s3:*","Resource":"@*"}`, true, "CreateBucket"},
		{`{"Effect":"Allow","Principal":{"AWS":["ann"]},"Action":"s3:GetObject","Resource":"@b/*"}`, false, "ignores the users"},
		{`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@*b/*"}`, false, "exact name"},
		{`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"StringEquals":{"jwt:sub":"x"}}}`, false, "jwt:sub"},
		{`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"StringNotEquals":{"s3:RequestObjectTag/a":"b"}}}`, false, "another value"},
		{`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"NotIpAddress":{"aws:SourceIp":"203.0.113.0/24"}}}`, false, "net.trusted_proxies"},
		{`{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"StringLike":{"aws:Referer":["","https://example.org/*"]}}}`, true, ""},
		{reads + `,{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"@b/other"}`, true, "also denies"},
		{reads + `,{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"@?/other"}`, false, "whole bucket"},
		{reads + `,{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"StringEquals":{"s3:prefix":"x"}}}`, false, "without its condition"},
		{reads + `,{"Effect":"Deny","Principal":"*","Action":"s3:GetObject","Resource":"@b/*","Condition":{"StringEquals":{"s3:versionid":"old"}}}`, false, "s3:versionid"},
	} {
		document, losses, err := TranslateBucket([]byte(`{"Statement":[`+strings.ReplaceAll(c.statements, "@", policy.ResourcePrefix)+`]}`), "b", Options{})
		if err != nil || !strings.Contains(strings.Join(losses, "\n"), c.loss) {
			t.Errorf("%s: got %q and %v, want the loss %q", c.statements, losses, err, c.loss)
		}
		decide := func(principalType string) policy.Decision {
			p, err := policy.ParseBucket(document, "b", nil)
			if err != nil {
				return policy.None
			}
			return p.Evaluate(&policy.Request{Action: "s3:GetObject", Resource: policy.ResourcePrefix + "b/key", Value: func(key string) []string {
				return map[string][]string{"aws:principaltype": {principalType}}[key]
			}})
		}
		if (decide("Anonymous") == policy.Allow) != c.anonymous || decide("User") != policy.None {
			t.Errorf("%s: got %s, want anonymous reads %t and no effect on users", c.statements, document, c.anonymous)
		}
	}
}
