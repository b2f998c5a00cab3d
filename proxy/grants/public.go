package grants

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/policy"
)

// PublicPrefix lets anyone download the objects whose keys begin with Prefix.
type PublicPrefix struct {
	Prefix string
	List   bool // anyone may list them too
}

// MakePublic returns the bucket with statements for a public prefix, in place of those that it wrote for that prefix before.
func MakePublic(b *ais.Bucket, p PublicPrefix) (ais.Bucket, error) {
	if _, err := editablePolicy(b); err != nil {
		return *b, err
	}
	own := []publicStatement{download(b.Name, p.Prefix), listing(b.Name, p.Prefix)}
	list := slices.DeleteFunc(policy.Statements(b.Properties[access.PolicyProperty]), func(text json.RawMessage) bool {
		return slices.ContainsFunc(own, func(s publicStatement) bool { return s.is(text) })
	})
	if !p.List {
		own = own[:1]
	}
	for _, s := range own {
		text, _ := json.Marshal(s) // it has only strings
		list = append(list, text)
	}
	return withStatements(b, list)
}

// CheckPublic fails if the bucket's rules would keep all objects below a public prefix from anonymous callers. It warns
// of each Deny that can keep some.
func CheckPublic(rules *access.Rules, bucket, prefix string) (warnings []string, _ error) {
	if rules.Block.BlockPublicPolicy || rules.Block.RestrictPublicBuckets {
		return nil, ais.Errorf(ais.Denied, "the public access block of bucket %q forbids a public policy", bucket)
	}
	if rules.Policy == nil {
		return nil, nil
	}
	for _, o := range rules.Policy.Obstacles(bucket, prefix) {
		if o.Total {
			return nil, ais.Errorf(ais.Precondition, "statement %d of the bucket policy denies all downloads below %s/%s: change it first",
				o.Statement.Number, bucket, prefix)
		}
		warnings = append(warnings, fmt.Sprintf("a Deny in the bucket policy can still refuse downloads: %.300s", compact(o.Statement)))
	}
	return warnings, nil
}

// MakePrivate returns the bucket without what its policy allows to everybody at and below a prefix; see policy.Policy.Closed.
func MakePrivate(b *ais.Bucket, prefix string) (ais.Bucket, error) {
	p, err := editablePolicy(b)
	if err != nil {
		return *b, err
	}
	kept, changed := p.Closed(b.Name, prefix)
	if !changed {
		return *b, nil
	}
	return withStatements(b, kept)
}

// PublicPrefixes returns where a policy, which may be nil, lets anyone download, in order.
func PublicPrefixes(p *policy.Policy, bucket string) (all []PublicPrefix) {
	var prefixes []string
	for _, o := range openings(p, bucket, "") {
		prefixes = append(prefixes, o.Downloads...)
	}
	slices.Sort(prefixes)
	for _, prefix := range slices.Compact(prefixes) {
		all = append(all, PublicPrefix{Prefix: prefix, List: p.ListsAnonymously(bucket, prefix)})
	}
	return all
}

// StillOpen has one sentence for each thing that gives anonymous callers access to the keys that begin with a prefix.
func StillOpen(rules *access.Rules, bucket, prefix string) (reasons []string) {
	for _, o := range openings(rules.Policy, bucket, prefix) {
		for _, wider := range o.Downloads {
			reasons = append(reasons, fmt.Sprintf("anyone can download below %s/%s", bucket, wider))
		}
		if o.More {
			reasons = append(reasons, describe(o))
		}
	}
	return append(reasons, aclOpening(rules)...)
}

// OtherOpenings describes the anonymous access that PublicPrefixes does not show.
func OtherOpenings(rules *access.Rules, bucket string) (reasons []string) {
	shown := PublicPrefixes(rules.Policy, bucket)
	for _, o := range openings(rules.Policy, bucket, "") {
		lists := func(p PublicPrefix) bool { return listing(bucket, p.Prefix).is(o.Statement.Text) }
		if o.More && !slices.ContainsFunc(shown, lists) {
			reasons = append(reasons, describe(o))
		}
	}
	return append(reasons, aclOpening(rules)...)
}

func openings(p *policy.Policy, bucket, prefix string) []policy.Opening {
	if p == nil {
		return nil
	}
	return p.Openings(bucket, prefix)
}

func describe(o policy.Opening) string {
	return fmt.Sprintf("statement %d of the bucket policy allows anonymous access: %.300s", o.Statement.Number, compact(o.Statement))
}

func compact(s policy.Statement) string {
	var text bytes.Buffer
	_ = json.Compact(&text, s.Text) // it was parsed
	return text.String()
}

func aclOpening(rules *access.Rules) []string {
	if !rules.ExposedByACL() {
		return nil
	}
	return []string{"the bucket's ACL allows anonymous access"}
}

// publicStatement is a stored format: other actions need another Sid.
type publicStatement struct {
	Sid, Effect, Principal, Action, Resource string
	Condition                                map[string]map[string]string `json:",omitempty"`
}

func download(bucket, prefix string) publicStatement {
	return publicStatement{Sid: "AisPublicRead" + digest(prefix), Effect: "Allow", Principal: "*", Action: "s3:GetObject",
		Resource: policy.ResourcePrefix + bucket + "/" + patternOf(prefix)}
}

func listing(bucket, prefix string) publicStatement {
	s := publicStatement{Sid: "AisPublicList" + digest(prefix), Effect: "Allow", Principal: "*", Action: "s3:ListBucket",
		Resource: policy.ResourcePrefix + bucket}
	if prefix != "" {
		s.Condition = map[string]map[string]string{"StringLike": {"s3:prefix": patternOf(prefix)}}
	}
	return s
}

// is reports whether a statement of a policy is exactly this one.
func (s publicStatement) is(text json.RawMessage) bool {
	var other publicStatement
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	return decoder.Decode(&other) == nil && reflect.DeepEqual(s, other)
}

// patternOf returns the pattern for the keys that begin with a prefix.
func patternOf(prefix string) string {
	return strings.NewReplacer("*", "${*}", "?", "${?}", "$", "${$}").Replace(prefix) + "*"
}

// digest stands for a prefix in a Sid, which has only letters and digits.
func digest(prefix string) string {
	sum := sha256.Sum256([]byte(prefix))
	return hex.EncodeToString(sum[:8])
}
