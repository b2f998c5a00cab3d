package policy

import (
	"bytes"
	"encoding/json"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// DocumentMax is the limit of a document, in bytes without the blanks between its tokens.
const DocumentMax = 20 << 10

// ResourcePrefix is what the names of all buckets and objects begin with.
const ResourcePrefix = "arn:aws:s3:::"

// Decision is what a policy says to a request.
type Decision uint8

const (
	None  Decision = 0 // nothing: another policy may allow it
	Allow Decision = 1
	Deny  Decision = 2 // whatever other policies say
)

// Request is what a policy is asked about.
type Request struct {
	// Is reports whether who asks is meant by a principal of a bucket policy: an ARN, an id, a name. "*" is not asked
	// for: it is everybody. Identity policies do not ask. It is nil for an anonymous caller.
	Is func(principal string) bool
	// Aliases are further names of who asks. They count only as the Principal of a Deny, so they never give a right.
	Aliases  []string
	Action   string // "s3:GetObject"
	Resource string // ResourcePrefix, bucket, and for objects '/' with the key
	// Value gives the values of a condition key, which is in lower case ("aws:sourceip"); nil: the request has none.
	Value func(key string) []string
	// Alias is another name of the resource, such as an ARN with a path, or "".
	Alias string
	// Unlabelled gives the values that a key would have without the caller's labels, if those bear on it. An Allow must
	// match both ways, so labels never make it grant more. Nil: the caller has none.
	Unlabelled func(key string) (values []string, differs bool)
}

// Policy is a parsed document. It never changes.
type Policy struct {
	statements []statement
	doubts     []string
	name       string // see Named
}

// statement is one statement of a policy.
type statement struct {
	deny       bool
	principals principals
	actions    patterns // in lower case
	resources  patterns
	conditions []condition
	origin     Statement
}

// patterns are globs of which one must match, or none if not is set.
type patterns struct {
	not   bool
	globs []glob
}

func (p *patterns) match(s string, r *Request) bool {
	return p.not != slices.ContainsFunc(p.globs, func(g glob) bool { return g.match(s, r) })
}

// principals are who is meant.
type principals struct {
	not     bool
	all     bool // "*"
	account bool // every user
	names   []string
	absent  []string // services and federations, which are nobody here
}

func (p *principals) match(r *Request) bool {
	return p.not != (p.all || r.Is != nil && (p.account || slices.ContainsFunc(p.names, r.Is)))
}

// Evaluate says what the policy says to r. A denial wins over whatever allows.
func (p *Policy) Evaluate(r *Request) Decision {
	decision, _ := p.Decide(r)
	return decision
}

// Decide is Evaluate, and also returns the statement that decides, or nil.
func (p *Policy) Decide(r *Request) (decision Decision, by *Statement) {
	for i := range p.statements {
		s := &p.statements[i]
		if decision == Allow && !s.deny || !s.match(r) {
			continue
		}
		if s.deny {
			return Deny, &s.origin
		}
		decision = Allow
		by = &s.origin
	}
	return decision, by
}

func (s *statement) match(r *Request) bool {
	return s.matchAsIs(r) && (s.deny || r.Unlabelled == nil || s.matchAsIs(r.unlabelled()))
}

func (s *statement) matchAsIs(r *Request) bool {
	if !s.matchAction(lower(r.Action), r) || !s.matchResource(r) || !s.principals.match(r) && !s.deniesAlias(r) {
		return false
	}
	for i := range s.conditions {
		if !s.conditions[i].holds(r) {
			return false
		}
	}
	return true
}

func (s *statement) deniesAlias(r *Request) bool {
	isAlias := func(name string) bool { return slices.Contains(r.Aliases, name) }
	return s.deny && !s.principals.not && slices.ContainsFunc(s.principals.names, isAlias)
}

// Names reports whether a statement allows the action of r on its resource by the exact name, under any conditions.
// Whoever holds such a policy knows that name, which a wildcard would not have told them.
func (p *Policy) Names(r *Request) bool {
	exact := func(g glob) bool { return g.text == r.Resource }
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return !s.deny && !s.resources.not && s.actions.match(lower(r.Action), r) && slices.ContainsFunc(s.resources.globs, exact)
	})
}

// Asks reports whether the policy has a condition on a key that begins with prefix, in lower case.
func (p *Policy) Asks(prefix string) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return slices.ContainsFunc(s.conditions, func(c condition) bool { return len(c.key) >= len(prefix) && c.key[:len(prefix)] == prefix })
	})
}

// malformed is the error of a document; the message is for whoever wrote it.
func malformed(format string, args ...any) error {
	return ais.NounErrorf(ais.Invalid, ais.NounPolicy, format, args...)
}

// badSyntax is the error for an element of the wrong JSON type.
func badSyntax(reason string) error { return malformed("Invalid policy syntax. %s", reason) }

// Parse reads an identity policy.
func Parse(document []byte) (*Policy, error) { return parse(document, "", nil) }

// ParseBucket reads the policy of a bucket. known reports whether there is the principal that a name of this
// cluster speaks of; nil takes all.
func ParseBucket(document []byte, bucket string, known func(principal string) bool) (*Policy, error) {
	if known == nil {
		known = func(string) bool { return true }
	}
	return parse(document, bucket, known)
}

func parse(document []byte, bucket string, known func(string) bool) (*Policy, error) {
	p, statements, err := parseOutline(document, bucket, known)
	if err != nil {
		return nil, err
	}
	for i, raw := range statements {
		if err := p.add(raw, i+1, false, bucket, known); err != nil {
			return nil, hinted{err, "in statement " + strconv.Itoa(i+1)}
		}
	}
	return p, nil
}

// parseOutline reads all of a document but its statements, which it returns for Policy.add.
func parseOutline(document []byte, bucket string, known func(string) bool) (*Policy, []json.RawMessage, error) {
	written := document
	document = bytes.Clone(bytes.TrimSpace(document)) // the statements keep parts of it
	if len(document) == 0 || document[0] != '{' {
		return nil, nil, malformed("Policies must be valid JSON and the first byte must be '{'")
	}
	var compact bytes.Buffer
	if json.Compact(&compact, document) != nil {
		return nil, nil, malformed("This policy contains invalid Json: %v", userinput.CheckJSON(written))
	}
	if compact.Len() > DocumentMax {
		return nil, nil, malformed("Normalized policy document exceeds the maximum allowed size of %d bytes", DocumentMax)
	}
	top, err := fields(document, "Version", "Id", "ID", "Statement")
	if err != nil {
		return nil, nil, err
	}
	if v, ok := top["Version"]; ok {
		if s, ok := text(v); !ok || (s != "" || bucket != "") && s != "2012-10-17" && s != "2008-10-17" {
			return nil, nil, hinted{malformed("The policy must contain a valid version string"), `write "Version": "2012-10-17"`}
		}
	}
	if v, ok := top["Id"]; ok {
		if _, ok := text(v); !ok {
			return nil, nil, badSyntax("Id must be a string")
		}
	}
	raw, ok := top["Statement"]
	if !ok {
		return nil, nil, malformed("Missing required field Statement")
	}
	statements, ok := statementList(raw)
	if !ok {
		return nil, nil, badSyntax("Statement must be an object or a list of objects")
	}
	if len(statements) == 0 {
		return nil, nil, malformed("Could not parse the policy: Statement is empty!")
	}
	p := &Policy{}
	p.addSuperseded(document, raw, bucket, known)
	return p, statements, nil
}

// fields reads an object, which may have only the fields that are known. Names count to the letter.
func fields(b json.RawMessage, known ...string) (map[string]json.RawMessage, error) {
	if b[0] != '{' {
		return nil, badSyntax("Each Statement must be an object")
	}
	m := map[string]json.RawMessage{}
	for name, value := range members(b) {
		if !slices.Contains(known, name) {
			return nil, hinted{malformed("Unknown field %s", name), "the fields are " + strings.Join(known, ", ")}
		}
		m[name] = value
	}
	return m, nil
}

// texts reads a string or a list of strings. Numbers and truth values are taken as they are written, if scalars is set.
func texts(b json.RawMessage, scalars bool) ([]string, bool) {
	items := []json.RawMessage{b}
	if b[0] == '[' {
		items, _ = arrayOf(b)
	}
	list := make([]string, len(items))
	for i, item := range items {
		s, ok := text(item)
		if !ok {
			if !scalars || item[0] == '{' || item[0] == '[' || item[0] == 'n' {
				return nil, false
			}
			s = string(item)
		}
		list[i] = s
	}
	return list, true
}
