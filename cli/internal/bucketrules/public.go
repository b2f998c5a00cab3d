package bucketrules

import (
	"bytes"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"reflect"
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/policy"
)

// PublicPrefix lets anyone download the objects whose keys begin with Prefix.
type PublicPrefix struct {
	Prefix string `json:"prefix"`
	List   bool   `json:"list"` // anyone may list them too
}

// Public is a bucket policy, divided into public prefixes and other statements.
type Public struct {
	Prefixes []PublicPrefix

	bucket, document string
	others           []json.RawMessage
}

// ReadPublic reads a policy, which may be empty. It refuses a doubtful one, which could lose a Deny when it is written again.
func ReadPublic(bucket string, document []byte) (*Public, error) {
	p := &Public{Prefixes: []PublicPrefix{}, bucket: bucket, document: string(document)}
	if len(document) == 0 {
		return p, nil
	}
	parsed, err := policy.ParseBucket(document, bucket, nil)
	if err == nil {
		err = parsed.Check()
	}
	if err != nil {
		return nil, ais.NounErrorf(ais.Invalid, ais.NounPolicy, "correct the policy of bucket %q first: %w", bucket, err)
	}
	for _, text := range policy.Statements(p.document) {
		if !p.adopt(text) {
			p.others = append(p.others, text)
		}
	}
	return p, nil
}

// adopt adds a statement to Prefixes if Document has written it. A listing follows the download of its prefix.
func (p *Public) adopt(text json.RawMessage) bool {
	var s statement
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if decoder.Decode(&s) != nil {
		return false
	}
	pattern := strings.TrimSuffix(strings.TrimPrefix(s.Resource, policy.ResourcePrefix+p.bucket+"/"), "*")
	prefix := strings.NewReplacer("${*}", "*", "${?}", "?", "${$}", "$").Replace(pattern)
	if reflect.DeepEqual(s, download(p.bucket, prefix)) {
		p.Allow(PublicPrefix{Prefix: prefix})
		return true
	}
	for i, known := range p.Prefixes {
		if reflect.DeepEqual(s, listing(p.bucket, known.Prefix)) {
			p.Prefixes[i].List = true
			return true
		}
	}
	return false
}

// Allow adds a prefix, or replaces it.
func (p *Public) Allow(added PublicPrefix) {
	p.Prefixes = slices.DeleteFunc(p.Prefixes, func(old PublicPrefix) bool { return old.Prefix == added.Prefix })
	p.Prefixes = append(p.Prefixes, added)
}

// Revoke removes the prefixes at and below one, and reports whether there were any.
func (p *Public) Revoke(prefix string) bool {
	before := len(p.Prefixes)
	p.Prefixes = slices.DeleteFunc(p.Prefixes, func(old PublicPrefix) bool { return strings.HasPrefix(old.Prefix, prefix) })
	return len(p.Prefixes) < before
}

// OthersArePublic reports whether the other statements allow anonymous callers something.
func (p *Public) OthersArePublic() bool {
	if len(p.others) == 0 {
		return false
	}
	others, err := policy.ParseBucket([]byte(policy.WithStatements(p.document, p.others)), p.bucket, nil)
	return err != nil || others.Public()
}

// Document returns the policy. It is empty if no statement is left.
func (p *Public) Document() []byte {
	list := slices.Clone(p.others)
	for _, one := range p.Prefixes {
		list = append(list, download(p.bucket, one.Prefix).encode())
		if one.List {
			list = append(list, listing(p.bucket, one.Prefix).encode())
		}
	}
	return []byte(policy.WithStatements(p.document, list))
}

// statement is a stored format: other actions need another Sid.
type statement struct {
	Sid, Effect, Principal, Action, Resource string
	Condition                                map[string]map[string]string `json:",omitempty"`
}

func download(bucket, prefix string) statement {
	return statement{Sid: "AisPublicRead" + digest(prefix), Effect: "Allow", Principal: "*", Action: "s3:GetObject",
		Resource: policy.ResourcePrefix + bucket + "/" + patternOf(prefix)}
}

func listing(bucket, prefix string) statement {
	s := statement{Sid: "AisPublicList" + digest(prefix), Effect: "Allow", Principal: "*", Action: "s3:ListBucket",
		Resource: policy.ResourcePrefix + bucket}
	if prefix != "" {
		s.Condition = map[string]map[string]string{"StringLike": {"s3:prefix": patternOf(prefix)}}
	}
	return s
}

func (s statement) encode() json.RawMessage {
	text, _ := json.Marshal(s) // it has only strings
	return text
}

func patternOf(prefix string) string {
	return strings.NewReplacer("*", "${*}", "?", "${?}", "$", "${$}").Replace(prefix) + "*"
}

// digest stands for a prefix in an id, which is short and has only letters and digits.
func digest(prefix string) string {
	sum := sha256.Sum256([]byte(prefix))
	return hex.EncodeToString(sum[:8])
}
