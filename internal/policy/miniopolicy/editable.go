package miniopolicy

import (
	"encoding/json"
	"slices"
	"strings"
)

// `mc anonymous set` reads a bucket's policy, changes the statements that it knows, and stores the result. It knows no
// statement with a further condition or action, so it cannot withdraw what a translation grants.

const (
	// translatedID is the Id of the policies from TranslateBucket.
	translatedID = "imported-from-minio"
	principalKey = "aws:PrincipalType"
	prefixKey    = "s3:prefix"
	equals       = "StringEquals"
	// equalsAny means the same for a key with one value. mc would remove a prefix under equals, but keep the statement.
	equalsAny = forAny + equals
)

var (
	// editedActions are those that `mc anonymous set` grants.
	editedActions = strings.Fields(`s3:GetBucketLocation s3:ListBucket s3:ListBucketMultipartUploads
		s3:GetObject s3:PutObject s3:DeleteObject s3:AbortMultipartUpload s3:ListMultipartUploadParts`)
	// addedWith maps the actions that a translation adds to the one that implies them.
	addedWith = map[string]string{"s3:GetObjectVersion": "s3:GetObject", "s3:ListBucketVersions": "s3:ListBucket"}
)

// Editable returns a result of TranslateBucket as MinIO had it, if `mc anonymous set` could have written all of it.
func Editable(document []byte) (asInMinIO json.RawMessage, ok bool) {
	var p struct {
		ID        string
		Statement []statement
	}
	if json.Unmarshal(document, &p) != nil || p.ID != translatedID {
		return nil, false
	}
	for i := range p.Statement {
		if !p.Statement[i].makeEditable() {
			return nil, false
		}
	}
	asInMinIO, err := json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": p.Statement})
	return asInMinIO, err == nil
}

// makeEditable undoes the translation of a statement, and reports whether mc knows the result.
func (s *statement) makeEditable() bool {
	if s.denies() || string(s.Principal) != `"*"` || len(s.NotAction)+len(s.NotResource) > 0 {
		return false
	}
	if !slices.Equal(s.Condition[equals][principalKey], texts{"Anonymous"}) {
		return false
	}
	s.Principal = json.RawMessage(`{"AWS":["*"]}`)
	s.dropCondition(equals, principalKey)
	s.moveCondition(prefixKey, equalsAny, equals)
	for _, tests := range s.Condition {
		if len(tests) != 1 || tests[prefixKey] == nil {
			return false
		}
	}
	granted := slices.Clone(s.Action)
	s.Action = slices.DeleteFunc(s.Action, func(action string) bool { return slices.Contains(granted, addedWith[action]) })
	return !slices.ContainsFunc(s.Action, func(action string) bool { return !slices.Contains(editedActions, action) })
}

// moveCondition gives the test of a key another operator, unless that has one already.
func (s *statement) moveCondition(key, from, to string) {
	values := s.Condition[from][key]
	if values == nil || s.Condition[to][key] != nil {
		return
	}
	s.dropCondition(from, key)
	s.setCondition(to, key, values)
}

func (s *statement) setCondition(operator, key string, values texts) {
	if s.Condition[operator] == nil {
		s.Condition[operator] = map[string]texts{}
	}
	s.Condition[operator][key] = values
}

func (s *statement) dropCondition(operator, key string) {
	delete(s.Condition[operator], key)
	if len(s.Condition[operator]) == 0 {
		delete(s.Condition, operator)
	}
}
