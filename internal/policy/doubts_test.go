package policy

import "testing"

func TestDoubtfulDocumentsFailSafe(t *testing.T) {
	const get = `"Action":"s3:GetObject","Resource":"*"`
	for document, want := range map[string]Decision{
		`{"Statement":{"Effect":"Deny","Action":"*","Resource":"arn:aws:s3:::b/` + "\xe9" + `"}}`:                   Deny,
		`{"Statement":{"Effect":"Deny",` + get + `,"Condition":{"DateGreaterThan":{"aws:CurrentTime":"soon"}}}}`:    Deny,
		`{"Statement":{"Effect":"Deny",` + get + `,"Condition":{"StringEquals":{"aws:username":[]}}}}`:              Deny,
		`{"Statement":{"Effect":"Allow",` + get + `,"Condition":{"NumericNotEquals":{"s3:max-keys":"ten"}}}}`:       None,
		`{"Statement":{"Effect":"Allow",` + get + `,"Condition":{"Null":{"a:b":false},"Null":{"c:d":true}}}}`:       None,
		`{"Statement":{"Effect":"Allow",` + get + `,"Condition":{"IpAddress":null}}}`:                               None,
		`{"Statement":{"Effect":"Deny",` + get + `,"Effect":"Allow"}}`:                                              Deny,
		`{"Statement":{"Effect":"Deny",` + get + `,"Action":"s3:PutObject"}}`:                                       Deny,
		`{"Statement":{"Effect":"Deny",` + get + `},"Statement":{"Effect":"Allow",` + get + `}}`:                    Deny,
		`{"Statement":{"Effect":"Allow",` + get + `},"Statement":{"Effect":"Allow","Action":"a:b","Resource":"*"}}`: None,
	} {
		p, err := Parse([]byte(document))
		if err != nil {
			t.Fatalf("%s does not load: %v", document, err)
		}
		if got := p.Evaluate(&Request{Action: "s3:GetObject", Resource: ResourcePrefix + "b/k"}); got != want || p.Check() == nil {
			t.Errorf("%s: decision %v, want %v; doubts %q", document, got, want, p.Doubts())
		}
	}
}

func TestStoredBucketPolicyWithNullOperatorLoads(t *testing.T) {
	p, err := LoadBucket([]byte(`{"Statement":{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::b","Condition":{"IpAddress":null}}}`), "b")
	if err != nil || p.Check() == nil || p.Public() {
		t.Fatalf("got %+v, %v, want a doubtful policy that grants nothing", p, err)
	}
}

func TestPolicyOfRenamedBucket(t *testing.T) {
	p, err := LoadBucket([]byte(`{"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::old/*"},
{"Effect":"Deny","Principal":"*","Action":"s3:*","Resource":"arn:aws:s3:::old/secret/*"}]}`), "new")
	if err != nil || p.Check() == nil {
		t.Fatalf("got %v, want a doubtful policy", err)
	}
	for key, want := range map[string]Decision{"plain": None, "secret/a": Deny} {
		if got := p.Evaluate(&Request{Action: "s3:GetObject", Resource: ResourcePrefix + "new/" + key}); got != want {
			t.Errorf("%s: got %v, want %v", key, got, want)
		}
	}
}

func TestStatementsAboutOtherServices(t *testing.T) {
	p, err := Parse([]byte(`{"ID":"x","Version":"2012-10-17","Statement":[{"Effect":"Allow","Action":["admin:*"]},
{"Effect":"Allow","Action":"*","Resource":["arn:minio:kms:::key","arn:aws:kms:us-east-1:0:key/k"]}]}`))
	if err != nil || p.Check() != nil {
		t.Fatalf("got %+v, %v", p, err)
	}
	if got := p.Evaluate(&Request{Action: "s3:GetObject", Resource: ResourcePrefix + "key/k"}); got != None {
		t.Errorf("got %v, want no decision", got)
	}
}
