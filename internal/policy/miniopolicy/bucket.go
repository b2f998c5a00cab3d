package miniopolicy

import (
	"bytes"
	"encoding/json"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// TranslateBucket is Translate for the policy of a bucket.
//
// MinIO applies such a policy only to requests without a signature, and ais applies it to all. So each statement gets
// a condition on aws:PrincipalType, and one that names users is dropped.
func TranslateBucket(text []byte, bucket string, o Options) (translated json.RawMessage, losses []string, err error) {
	source, err := read(text)
	if err != nil {
		return nil, nil, err
	}
	t := translation{Options: o, anonymous: true}
	var kept []statement
	for i, s := range source.Statement {
		t.number = i + 1
		everyone, err := s.namesEveryone()
		if err != nil {
			return nil, nil, fmt.Errorf("statement %d: its Principal: %w", t.number, err)
		}
		if !everyone {
			t.lose("dropped, because MinIO ignores the users that a bucket policy names")
			continue
		}
		t.statements = nil
		t.add(s)
		for _, added := range t.statements {
			kept = append(kept, t.fit(added, bucket)...)
		}
	}
	if !slices.ContainsFunc(kept, func(s statement) bool { return !s.denies() }) { // anonymous requests are denied anyway
		return nil, t.report(), nil
	}
	translated = bucketDocument(kept...)
	if _, err := policy.ParseBucket(translated, bucket, nil); err != nil {
		return nil, t.report(), err
	}
	if _, ok := Editable(translated); !ok {
		t.losses = append(t.losses, loss{text: "'mc anonymous set' cannot withdraw what this policy grants; replace it with 'mc anonymous set-json'"})
	}
	return translated, t.report(), nil
}

func (s *statement) namesEveryone() (bool, error) {
	var principal struct{ AWS texts }
	var into any = &principal
	if !bytes.HasPrefix(s.Principal, []byte("{")) {
		into = &principal.AWS
	}
	err := json.Unmarshal(s.Principal, into)
	return slices.ContainsFunc(principal.AWS, func(name string) bool { return name == "*" || s.denies() && strings.Trim(name, "*") == "" }), err
}

// fit turns a translated statement into those that a bucket policy of ais may have, which is particular about the
// resources and conditions of each action. An Allow loses what does not fit, and a Deny grows.
func (t *translation) fit(s statement, bucket string) []statement {
	whole := texts{policy.ResourcePrefix + bucket, policy.ResourcePrefix + bucket + "/*"}
	fits := func(s statement) bool {
		_, err := policy.ParseBucket(bucketDocument(s), bucket, nil)
		return err == nil
	}
	s.Sid = ""
	s.Resource = t.confine(s.Resource, whole, s.denies())
	if len(s.Resource)+len(s.NotResource) == 0 {
		return nil
	}
	if fits(s) {
		return []statement{s}
	}
	if s.denies() && len(s.NotAction)+len(s.NotResource) > 0 {
		t.lose("it denies every anonymous request, because ais refuses its form")
		return []statement{{Effect: "Deny", Action: texts{"s3:*"}, Resource: whole}}
	}
	exact, wider := s, statement{Effect: s.Effect, Resource: s.Resource}
	exact.Action = nil
	for _, action := range s.Action {
		s.Action = texts{action}
		switch {
		case fits(s):
			exact.Action = append(exact.Action, action)
		case len(s.NotResource) == 0 && !fits(statement{Effect: s.Effect, Action: s.Action, Resource: s.Resource}): // no request has this action and resource
		default:
			wider.Action = append(wider.Action, action)
		}
	}
	switch {
	case len(wider.Action) == 0:
	case s.denies():
		t.lose("it denies without its condition where ais refuses that: %s", abridged(wider.Action))
	default:
		t.lose("dropped where ais refuses its condition or resource: %s", abridged(wider.Action))
		wider.Action = nil
	}
	return slices.DeleteFunc([]statement{exact, wider}, func(s statement) bool { return len(s.Action) == 0 })
}

// confine replaces the resources that do not name the bucket exactly. whole is the bucket and all its objects.
func (t *translation) confine(resources, whole texts, widen bool) (kept texts) {
	for _, r := range resources {
		stem, open := strings.CutSuffix(r, "*")
		switch {
		case r == whole[0], strings.HasPrefix(r, whole[0]+"/"):
			kept = append(kept, r)
		case open && strings.HasPrefix(whole[0], stem):
			kept = append(kept, whole...)
		case widen:
			t.lose("%s stands for the whole bucket in ais", r)
			kept = append(kept, whole...)
		default:
			t.lose("%s is dropped, because ais needs the exact name of the bucket", r)
		}
	}
	return sorted(kept)
}

// bucketDocument returns a policy in which the statements apply to anonymous requests.
func bucketDocument(statements ...statement) json.RawMessage {
	statements = slices.Clone(statements)
	for i := range statements {
		s := &statements[i]
		s.Condition = cloneConditions(s.Condition)
		s.moveCondition(prefixKey, equals, equalsAny)
		s.setCondition(equals, principalKey, texts{"Anonymous"})
		s.Principal = json.RawMessage(`"*"`)
	}
	text, _ := json.Marshal(map[string]any{"Version": "2012-10-17", "Id": translatedID, "Statement": statements}) // it has only strings
	return text
}
