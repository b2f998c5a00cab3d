package policy

import (
	"strings"
	"testing"

	"github.com/ais/ais"
)

// bucketOf parses the policy of bucket "photos" that has one statement; empty fields are left out.
func statementText(effect, principal, action, resource, condition string) string {
	var fields []string
	for _, f := range [][2]string{{"Effect", effect}, {"Principal", principal}, {"Action", action}, {"Resource", resource}, {"Condition", condition}} {
		if f[1] != "" {
			fields = append(fields, `"`+f[0]+`":`+f[1])
		}
	}
	return `{"Version":"2012-10-17","Statement":[{` + strings.Join(fields, ",") + `}]}`
}

const inPhotos = `"arn:aws:s3:::photos/*"`

func TestMalformed(t *testing.T) {
	known := func(name string) bool { return name == "alice" }
	with := func(action, resource, condition string) string {
		return statementText(`"Allow"`, `"*"`, action, resource, condition)
	}
	const mismatch = "Action does not apply to any resource(s) in statement"
	const inapplicable = "Conditions do not apply to combination of actions and resources in statement"
	for _, c := range []struct{ document, want string }{
		{"", "Policies must be valid JSON and the first byte must be '{'"},
		{`[]`, "Policies must be valid JSON and the first byte must be '{'"},
		{`{true}`, "This policy contains invalid Json: line 1, column 2: invalid character 't' looking for beginning of object key string"},
		{`{}`, "Missing required field Statement"},
		{`{"Statement":[]}`, "Could not parse the policy: Statement is empty!"},
		{`{"Statement":7}`, "Invalid policy syntax. Statement must be an object or a list of objects"},
		{`{"Statement":[7]}`, "Invalid policy syntax. Each Statement must be an object"},
		{`{"Statement":{"Sid":7}}`, "Invalid policy syntax. Sid must be a string"},
		{`{"Id":7}`, "Invalid policy syntax. Id must be a string"},
		{with(`"s3:GetObject"`, inPhotos, `{"Bool":false}`), `Invalid policy syntax. Condition must have the form {"Operator": {"key": value}}`},
		{`{"Version":"2012-10-16","Statement":[]}`, "The policy must contain a valid version string"},
		{`{"Version":"","Statement":[]}`, "The policy must contain a valid version string"},
		{`{"Statements":[]}`, "Unknown field Statements"},
		{`{"Statement":{"effect":"Allow"}}`, "Unknown field effect"},
		{statementText("", `"*"`, `"s3:*"`, inPhotos, ""), "Missing required field Effect"},
		{statementText(`"Maybe"`, `"*"`, `"s3:*"`, inPhotos, ""), "Invalid effect: Maybe"},
		{statementText(`"Allow"`, "", `"s3:*"`, inPhotos, ""), "Missing required field Principal"},
		{statementText(`"Allow"`, `""`, `"s3:*"`, inPhotos, ""), "Invalid principal in policy: statement 1 needs a name or a list of names"},
		{statementText(`"Allow"`, `{"AWS":[]}`, `"s3:*"`, inPhotos, ""), "Invalid principal in policy: statement 1 needs a name or a list of names"},
		{statementText(`"Allow"`, `["*","alice"]`, `"s3:*"`, inPhotos, ""), "Invalid principal in policy: statement 1 has * beside other names"},
		{statementText(`"Allow"`, `"nobody"`, `"s3:*"`, inPhotos, ""), `Invalid principal in policy: statement 1 names "nobody", which is no user, group or access key`},
		{`{"Version":"2012-10-17","Statement":{"Effect":"Allow","NotPrincipal":"alice","Action":"s3:*","Resource":"arn:aws:s3:::photos/*"}}`, "NotPrincipal is allowed only in Deny statements."},
		{with("", inPhotos, ""), "Missing required field Action"},
		{with(`[]`, inPhotos, ""), "Policy has invalid action"},
		{with(`"s3:"`, inPhotos, ""), `Policy has invalid action: "s3:"`},
		{with(`"s4:GetObject"`, inPhotos, ""), `Policy has invalid action: "s4:GetObject"`},
		{with(`"s3:????"`, inPhotos, ""), `Policy has invalid action: "s3:????"`},
		{with(`"s3:*"`, "", ""), "Missing required field Resource"},
		{with(`"s3:*"`, `""`, ""), `Policy has invalid resource: ""`},
		{with(`"s3:*"`, `"arn:aws:iam:::photos"`, ""), `Policy has invalid resource: "arn:aws:iam:::photos"`},
		{with(`"s3:*"`, `"arn:aws:s3:::/photos"`, ""), `Policy has invalid resource: "arn:aws:s3:::/photos"`},
		{with(`"s3:*"`, `"arn:aws:s3:::my-photos"`, ""), `Policy has invalid resource: "arn:aws:s3:::my-photos"`},
		{with(`"s3:GetObject"`, `"arn:aws:s3:::photos"`, ""), mismatch},
		{with(`"s3:Abort*"`, `"arn:aws:s3:::photos"`, ""), mismatch},
		{with(`["s3:GetObject","s3:ListBucket"]`, inPhotos, ""), mismatch},
		{with(`"s3:GetObject"`, inPhotos, `{"stringequals":{"aws:UserAgent":"x"}}`), "Invalid Condition type : stringequals"},
		{with(`"s3:GetObject"`, inPhotos, `{"NullIfExists":{"aws:UserAgent":"x"}}`), "Invalid Condition type : NullIfExists"},
		{with(`"s3:GetObject"`, inPhotos, `{"StringEquals":{"s3:Nothing":"x"}}`), "Policy has an invalid condition key"},
		{with(`"s3:GetObject"`, inPhotos, `{"StringEquals":{"s3:prefix":"x"}}`), inapplicable},
		{with(`"s3:GetObject"`, inPhotos, `{"StringEquals":{"s3:VersionId":"x"}}`), inapplicable},
		{with(`["s3:GetObject","s3:PutObject"]`, inPhotos, `{"StringEquals":{"s3:x-amz-acl":"x"}}`), inapplicable},
		{with(`"s3:GetObject"`, inPhotos, `{"IpAddress":{"aws:SourceIp":"300.1.1.1/40"}}`), "Invalid IP address in Conditions"},
		{with(`"s3:GetObject"`, inPhotos, `{"StringEquals":{"aws:UserAgent":"`+strings.Repeat("x", DocumentMax)+`"}}`), "Normalized policy document exceeds the maximum allowed size of 20480 bytes"},
	} {
		_, err := ParseBucket([]byte(c.document), "photos", known)
		if !ais.IsKind(err, ais.Invalid) || err.Error() != c.want {
			t.Errorf("%.200s: got %v, want %q", c.document, err, c.want)
		}
	}
	for _, document := range []string{
		with(`"*"`, inPhotos, ""), with(`"s3:*"`, `["arn:aws:s3:::*","arn:aws:s3:::*/*"]`, ""), with(`"s3:get*"`, inPhotos, ""),
		statementText(`"Deny"`, `{"AWS":["alice"],"Service":"logging.s3.amazonaws.com"}`, `"s3:PutObject"`, inPhotos, ""),
		with(`"s3:GetObjectVersion"`, inPhotos, `{"StringEquals":{"S3:VERSIONID":"x"}}`),
	} {
		if _, err := ParseBucket([]byte(document), "photos", known); err != nil {
			t.Errorf("%s: %v", document, err)
		}
	}
	for document, want := range map[string]string{
		statementText(`"Allow"`, `"*"`, `"s3:*"`, `"*"`, ""):        "Policy document should not specify a principal.",
		statementText(`"Allow"`, "", `"everything"`, `"*"`, ""):     `Policy has invalid action: "everything"`,
		statementText(`"Allow"`, "", `"sts:AssumeRole"`, `"*"`, ""): "",
	} {
		if _, err := Parse([]byte(document)); (err == nil) != (want == "") || err != nil && err.Error() != want {
			t.Errorf("identity policy %s: got %v, want %q", document, err, want)
		}
	}
}

// asking is a request of alice for a key of photos with some values of condition keys, "key=value,value".
func asking(action, key string, values ...string) *Request {
	known := map[string][]string{}
	for _, v := range values {
		name, list, _ := strings.Cut(v, "=")
		known[name] = strings.Split(list, ",")
	}
	return &Request{Action: action, Resource: ResourcePrefix + "photos/" + key,
		Is:    func(name string) bool { return name == "alice" },
		Value: func(key string) []string { return known[key] }}
}

func TestConditions(t *testing.T) {
	for _, c := range []struct {
		condition string
		values    string // of the request
		want      bool
	}{
		{`{"StringEquals":{"aws:UserAgent":["a","b"]}}`, "aws:useragent=b", true},
		{`{"StringEquals":{"aws:UserAgent":"a*"}}`, "aws:useragent=ab", false},
		{`{"StringEquals":{"aws:UserAgent":"a"}}`, "", false},
		{`{"StringEqualsIfExists":{"aws:UserAgent":"a"}}`, "", true},
		{`{"StringNotEquals":{"aws:UserAgent":"a"}}`, "", true},
		{`{"StringNotEquals":{"aws:UserAgent":["a","b"]}}`, "aws:useragent=b", false},
		{`{"StringEqualsIgnoreCase":{"aws:UserAgent":"A"}}`, "aws:useragent=a", true},
		{`{"StringLike":{"aws:Referer":"http://www.example.com/*"}}`, "aws:referer=http://www.example.com/x", true},
		{`{"StringNotLike":{"aws:Referer":"http://www.example.com/*"}}`, "aws:referer=http://www.example.com/x", false},
		{`{"StringEquals":{"aws:UserAgent":"${aws:username}"}}`, "aws:useragent=alice aws:username=alice", true},
		{`{"NumericLessThanEquals":{"s3:signatureAge":"10"}}`, "s3:signatureage=10", true},
		{`{"NumericLessThan":{"s3:signatureAge":10}}`, "s3:signatureage=10", false},
		{`{"NumericGreaterThan":{"s3:signatureAge":"not a number"}}`, "s3:signatureage=10", false},
		{`{"DateGreaterThan":{"aws:CurrentTime":"2026-01-01T00:00:00Z"}}`, "aws:currenttime=2026-01-02T00:00:00Z", true},
		{`{"DateLessThan":{"aws:EpochTime":"2026-01-01T00:00:00Z"}}`, "aws:epochtime=1900000000", false},
		{`{"Bool":{"aws:SecureTransport":false}}`, "aws:securetransport=false", true},
		{`{"Bool":{"aws:SecureTransport":"true"}}`, "aws:securetransport=false", false},
		{`{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"}}`, "aws:sourceip=10.2.3.4", true},
		{`{"NotIpAddress":{"aws:SourceIp":["10.0.0.0/8","2001:db8::/32"]}}`, "aws:sourceip=2001:db8::1", false},
		{`{"ArnLike":{"aws:PrincipalArn":"arn:aws:iam::*:user/*"}}`, "aws:principalarn=arn:aws:iam::1:user/a/b", true},
		{`{"ArnLike":{"aws:PrincipalArn":"arn:*:user/a"}}`, "aws:principalarn=arn:aws:iam::1:user/a", false},
		{`{"Null":{"aws:Referer":"true"}}`, "", true},
		{`{"Null":{"aws:Referer":"false"}}`, "", false},
		{`{"ForAllValues:StringEquals":{"aws:TagKeys":["a","b"]}}`, "aws:tagkeys=a,b", true},
		{`{"ForAllValues:StringEquals":{"aws:TagKeys":["a"]}}`, "aws:tagkeys=a,b", false},
		{`{"ForAllValues:StringEquals":{"aws:TagKeys":["a"]}}`, "", true},
		{`{"ForAnyValue:StringEquals":{"aws:TagKeys":["a"]}}`, "aws:tagkeys=a,b", true},
		{`{"ForAnyValue:StringEquals":{"aws:TagKeys":["a"]}}`, "", false},
		{`{"StringEquals":{"aws:UserAgent":"a"},"Bool":{"aws:SecureTransport":"true"}}`, "aws:useragent=a aws:securetransport=false", false},
	} {
		p, err := ParseBucket([]byte(statementText(`"Allow"`, `"*"`, `"s3:GetObject"`, inPhotos, c.condition)), "photos", nil)
		if err != nil {
			t.Errorf("%s: %v", c.condition, err)
			continue
		}
		if got := p.Evaluate(asking("s3:GetObject", "cat", strings.Fields(c.values)...)) == Allow; got != c.want {
			t.Errorf("%s of a request with %q: got %v, want %v", c.condition, c.values, got, c.want)
		}
	}
}

func TestEvaluate(t *testing.T) {
	p, err := ParseBucket([]byte(`{"Statement":[
		{"Effect":"Allow","Principal":"*","Action":"s3:Get*","Resource":"arn:aws:s3:::photos/public/*"},
		{"Effect":"Allow","Principal":{"AWS":"alice"},"NotAction":"s3:DeleteObject","Resource":"arn:aws:s3:::photos/${aws:username}/??"},
		{"Effect":"Deny","NotPrincipal":{"AWS":"alice"},"Action":"s3:GetObject","Resource":"arn:aws:s3:::photos/public/secret"}]}`), "photos", nil)
	if err != nil {
		t.Fatal(err)
	}
	nobody := func(string) bool { return false }
	for _, c := range []struct {
		action, key string
		alice       bool
		want        Decision
	}{
		{"s3:GetObject", "public/a", false, Allow},
		{"s3:getobject", "public/a", false, Allow},
		{"s3:PutObject", "public/a", false, None},
		{"s3:GetObject", "public/secret", false, Deny},
		{"s3:GetObject", "public/secret", true, Allow},
		{"s3:PutObject", "alice/éa", true, Allow},
		{"s3:PutObject", "alice/abc", true, None},
		{"s3:PutObject", "bob/ab", true, None},
		{"s3:DeleteObject", "alice/ab", true, None},
		{"s3:PutObject", "alice/ab", false, None},
	} {
		r := asking(c.action, c.key, "aws:username=alice")
		if !c.alice {
			r.Is = nobody
		}
		if got := p.Evaluate(r); got != c.want {
			t.Errorf("%s of %s by alice %v: got %d, want %d", c.action, c.key, c.alice, got, c.want)
		}
	}
	// A value that has wildcards is text: it must not open what it is compared with.
	if got := p.Evaluate(asking("s3:PutObject", "bob/ab", "aws:username=*")); got != None {
		t.Errorf("a user called *: got %d, want nothing allowed", got)
	}
	if got := p.Evaluate(asking("s3:PutObject", "bob/ab", "aws:username=\xff")); got != None {
		t.Errorf("a user called \\xff: got %d, want nothing allowed", got)
	}
}

func TestPublic(t *testing.T) {
	for _, c := range []struct {
		effect, principal, condition string
		want                         bool
	}{
		{`"Allow"`, `"*"`, "", true},
		{`"Allow"`, `{"AWS":"*"}`, "", true},
		{`"Deny"`, `"*"`, "", false},
		{`"Allow"`, `"alice"`, "", false},
		{`"Allow"`, `"*"`, `{"IpAddress":{"aws:SourceIp":"10.0.0.0/8"}}`, false},
		{`"Allow"`, `"*"`, `{"IpAddress":{"aws:SourceIp":"0.0.0.0/0"}}`, true},
		{`"Allow"`, `"*"`, `{"StringLike":{"aws:PrincipalArn":"*"}}`, true},
		{`"Allow"`, `"*"`, `{"StringEquals":{"aws:UserAgent":"x"}}`, true},
	} {
		p, err := ParseBucket([]byte(statementText(c.effect, c.principal, `"s3:GetObject"`, inPhotos, c.condition)), "photos", nil)
		if err != nil {
			t.Fatal(err)
		}
		if got := p.Public(); got != c.want {
			t.Errorf("%s to %s if %s: public %v, want %v", c.effect, c.principal, c.condition, got, c.want)
		}
	}
}

func FuzzPolicy(f *testing.F) {
	f.Add(statementText(`"Allow"`, `"*"`, `"s3:Get*"`, inPhotos, `{"ForAnyValue:StringLikeIfExists":{"aws:UserAgent":["a*","${aws:username, 'x'}"]}}`), "public/a")
	f.Add(`{"Statement":{"Effect":"Deny","NotPrincipal":"a","NotAction":"*","NotResource":"arn:aws:s3:::photos/${"}}`, "\xff")
	f.Fuzz(func(t *testing.T, document, key string) {
		r := asking("s3:GetObject", key, "aws:useragent="+key, "aws:username="+key)
		for _, parse := range []func() (*Policy, error){
			func() (*Policy, error) { return ParseBucket([]byte(document), "photos", nil) },
			func() (*Policy, error) { return Parse([]byte(document)) },
		} {
			p, err := parse()
			if err != nil {
				if !ais.IsKind(err, ais.Invalid) {
					t.Errorf("%q: got %v, want kind Invalid", document, err)
				}
				continue
			}
			if p.Evaluate(r) != p.Evaluate(r) {
				t.Errorf("%q says this and that of %q", document, key)
			}
			p.Public()
		}
	})
}
