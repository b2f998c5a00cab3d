package grants

import (
	"encoding/json"
	"maps"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// editablePolicy reads the policy of a bucket. It refuses a doubtful one, which could lose a Deny when it is written again.
func editablePolicy(b *ais.Bucket) (*policy.Policy, error) {
	p, err := parse(b.Properties[access.PolicyProperty], b.Name)
	if err != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounPolicy, "correct the policy of bucket %q first: %w", b.Name, err)
	}
	return p, nil
}

func parse(document, bucket string) (*policy.Policy, error) {
	if document == "" {
		return new(policy.Policy), nil
	}
	p, err := policy.ParseBucket([]byte(document), bucket, nil)
	if err != nil {
		return nil, err
	}
	return p, p.Check()
}

// withStatements returns the bucket, at the same revision, with other statements in its policy.
func withStatements(old *ais.Bucket, list []json.RawMessage) (ais.Bucket, error) {
	b := *old
	document := policy.WithStatements(old.Properties[access.PolicyProperty], list)
	if len(document) > policy.DocumentMax {
		return b, ais.NounErrorf(ais.Invalid, ais.NounPolicy,
			"the policy of bucket %q would exceed %d bytes: grant to groups, or give everyone a folder by a policy with ${aws:username}", b.Name, policy.DocumentMax)
	}
	b.Properties = map[string]string{}
	maps.Copy(b.Properties, old.Properties)
	b.Properties[access.PolicyProperty] = document
	if document == "" {
		delete(b.Properties, access.PolicyProperty)
	}
	_, err := parse(document, b.Name)
	return b, err
}
