package miniopolicy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// statement is a statement of a MinIO policy, and after translation one of ais.
type statement struct {
	Sid         string                      `json:",omitempty"`
	Effect      string                      `json:"Effect"`
	Action      texts                       `json:",omitempty"`
	NotAction   texts                       `json:",omitempty"`
	Resource    texts                       `json:",omitempty"`
	NotResource texts                       `json:",omitempty"`
	Condition   map[string]map[string]texts `json:",omitempty"`
	// Principal is in the policies that were copied from a bucket. MinIO ignores it.
	Principal json.RawMessage `json:",omitempty"`
}

func (s *statement) denies() bool { return s.Effect == "Deny" }

func (s *statement) checkForm() error {
	switch {
	case s.Effect != "Allow" && !s.denies(), len(s.Action) == 0 && len(s.NotAction) == 0:
		return errors.New("has no valid Effect or no Action")
	case len(s.Action) > 0 && len(s.NotAction) > 0, len(s.Resource) > 0 && len(s.NotResource) > 0:
		return errors.New("has both an element and its negation")
	}
	return nil
}

// texts is a value or a list of values.
type texts []string

func (t *texts) UnmarshalJSON(b []byte) error {
	items := []json.RawMessage{b}
	if b[0] == '[' {
		items = nil // or decoding would overwrite b
		if err := json.Unmarshal(b, &items); err != nil {
			return err
		}
	}
	for _, item := range items {
		text := string(item) // a number or a boolean
		if strings.ContainsAny(text[:1], `"[{n`) {
			if item[0] == 'n' || json.Unmarshal(item, &text) != nil {
				return errors.New("a list holds something other than text")
			}
		}
		// MinIO's user id is the user name; that of ais is the canonical id.
		*t = append(*t, strings.ReplaceAll(text, "${aws:userid}", "${aws:username}"))
	}
	*t = sorted(*t)
	return nil
}

// translation is the state of translating one policy.
type translation struct {
	statements   []statement
	losses       []string
	number       int  // of the statement in progress
	listsBuckets bool // an Allow does
	serving      bool // for Accept
	anonymous    bool // for TranslateBucket
	administers  bool // an Allow has all admin: actions
}

func (t *translation) lose(format string, args ...any) {
	t.losses = append(t.losses, fmt.Sprintf("statement %d: ", t.number)+fmt.Sprintf(format, args...))
}

// Translate returns a policy of ais that grants no more than a policy of MinIO, or nil if nothing is left of it, and what
// was lost.
func Translate(document []byte) (translated json.RawMessage, losses []string, err error) {
	return translate(document, translation{})
}

func translate(document []byte, t translation) (translated json.RawMessage, losses []string, err error) {
	var source struct {
		Version, ID string
		Statement   []statement
	}
	decoder := json.NewDecoder(bytes.NewReader(document))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&source); err != nil {
		return nil, nil, err
	}
	for i, s := range source.Statement {
		t.number = i + 1
		if err := s.checkForm(); err != nil {
			return nil, nil, fmt.Errorf("statement %d %w", t.number, err)
		}
		s.Principal = nil
		if t.serving {
			if err := s.checkActions(); err != nil {
				return nil, nil, fmt.Errorf("statement %d: %w", t.number, err)
			}
			t.addAdministration(&s)
		}
		if len(s.Action)+len(s.NotAction) > 0 {
			t.add(s)
		}
	}
	t.completeAdministration()
	if t.listsBuckets { // MinIO needs no permission to show the buckets that a user may list, and ais shows no others
		t.statements = append(t.statements, statement{Effect: "Allow", Action: texts{"s3:ListAllMyBuckets"}, Resource: texts{policy.ResourcePrefix + "*"}})
	}
	if len(t.statements) == 0 {
		return nil, t.losses, nil
	}
	if translated, err = json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": t.statements}); err != nil {
		return nil, nil, err
	}
	_, err = policy.Parse(translated)
	return translated, t.losses, err
}

func (t *translation) add(s statement) {
	foreign := func(action string) bool { return action != "*" && !strings.HasPrefix(strings.ToLower(action), "s3:") }
	if i := slices.IndexFunc(s.Action, foreign); i >= 0 {
		t.lose("%s and other actions outside s3: are left out; to grant administration, attach admin, operator or monitor", s.Action[i])
		if s.Action = slices.DeleteFunc(s.Action, foreign); len(s.Action) == 0 {
			return
		}
	}
	if !t.conditions(&s) {
		return
	}
	if s.denies() {
		t.resources(&s, true)
		t.statements = append(t.statements, s)
		if requests := s.alsoRefused(); len(requests) > 0 {
			t.lose("in ais it also denies %s", strings.Join(requests, ", "))
		}
		if also := s.alsoDenied(); len(also) > 0 {
			s.Sid, s.Action, s.NotAction = "", also, nil
			t.statements = append(t.statements, s)
		}
		return
	}
	if slices.Contains(s.Action, "s3:GetObjectVersion") { // MinIO takes it for both
		s.Action = append(s.Action, "s3:GetObject")
	}
	actions, onBuckets := s.allowedActions()
	if !t.resources(&s, onBuckets) {
		return
	}
	t.listsBuckets = t.listsBuckets || s.listsBuckets()
	if s.grantsWholeBuckets() && !t.anonymous {
		s.Action = texts{"s3:*"}
		t.statements = append(t.statements, s)
		return
	}
	if s.names("CreateBucket") {
		t.lose("s3:CreateBucket is not granted, because the creator of a bucket has full access to it in ais")
	}
	for _, action := range s.Action {
		if !strings.ContainsAny(action, "*?") && action != "s3:CreateBucket" && !slices.Contains(actions, action) {
			t.lose("%s is not granted: it has no equivalent, or no effect by itself", action)
		}
	}
	if requests := s.notAllowed(actions); len(requests) > 0 {
		t.lose("in ais it does not allow %s", strings.Join(requests, ", "))
	}
	if s.Action, s.NotAction = actions, nil; len(actions) > 0 {
		t.statements = append(t.statements, s)
	}
}

// grantsWholeBuckets reports whether an Allow gives unconditional full access to buckets and all their objects.
func (s *statement) grantsWholeBuckets() bool {
	if len(s.Condition) > 0 || len(s.NotResource) > 0 || !slices.Contains(s.Action, "s3:*") && !slices.Contains(s.Action, "*") {
		return false
	}
	return !slices.ContainsFunc(s.Resource, func(r string) bool {
		bucket, key, hasKey := strings.Cut(r, "/")
		if hasKey {
			return key != "*" || !slices.Contains(s.Resource, bucket)
		}
		return !strings.HasSuffix(r, "*") && !slices.Contains(s.Resource, r+"/*")
	})
}

var (
	variable = regexp.MustCompile(`\$\{[^}]*\}`)
	// commonKeys are the condition keys that have the same value in MinIO and ais.
	commonKeys = regexp.MustCompile(`(?i)^(aws:(SourceIp|SecureTransport|UserAgent|Referer|CurrentTime|EpochTime|username)|` +
		`s3:(prefix|delimiter|max-keys|versionid|RequestObjectTagKeys|(Existing|Request)ObjectTag/.+|object-lock-.+|` +
		`x-amz-(server-side-encryption.*|copy-source|metadata-directive|storage-class|content-sha256)))$`)
)

func hasForeignVariable(text string) bool {
	return strings.Contains(strings.ReplaceAll(text, "${aws:username}", ""), "${")
}

// conditions handles the conditions that ais cannot evaluate as MinIO does: an Allow is dropped, and a Deny loses them.
// It reports whether the statement stays.
func (t *translation) conditions(s *statement) bool {
	for _, operator := range slices.Sorted(maps.Keys(s.Condition)) {
		tests := s.Condition[operator]
		for _, key := range slices.Sorted(maps.Keys(tests)) {
			switch known := commonKeys.MatchString(key) && !t.namesVersions(operator, key, tests[key]); {
			case hasNoForeignVariable(tests[key]) && known:
			case hasNoForeignVariable(tests[key]) && strings.EqualFold(key, "aws:userid") && tests["aws:username"] == nil:
				tests["aws:username"] = tests[key]
				delete(tests, key)
			case s.denies():
				t.lose("it denies without its condition on %s, which ais cannot evaluate", key)
				delete(tests, key)
			default:
				t.lose("dropped, because ais cannot evaluate its condition on %s", key)
				return false
			}
		}
		if len(tests) == 0 {
			delete(s.Condition, operator)
		}
	}
	return true
}

// namesVersions reports whether a condition compares version ids, which an import changes.
func (t *translation) namesVersions(operator, key string, values texts) bool {
	particular := func(value string) bool { return value != "" && value != "*" }
	return !t.serving && strings.EqualFold(key, "s3:versionid") && operator != "Null" && slices.ContainsFunc(values, particular)
}

func hasNoForeignVariable(values texts) bool { return !slices.ContainsFunc(values, hasForeignVariable) }

// resources rewrites the resources of a statement, and reports whether an Allow has any left.
func (t *translation) resources(s *statement, onBuckets bool) bool {
	list, widen := &s.Resource, s.denies()
	if len(s.NotResource) > 0 {
		list, widen = &s.NotResource, !widen
	}
	var kept []string
	for _, r := range *list {
		if hasForeignVariable(r) {
			t.lose("ais has no value for the variable in %s", r)
			if !widen {
				continue
			}
			r = variable.ReplaceAllStringFunc(r, func(v string) string {
				if hasForeignVariable(v) {
					return "*"
				}
				return v
			})
		}
		// MinIO compares a request for a bucket as "bucket/", and ais as "bucket".
		bucket, key, hasKey := strings.Cut(r, "/")
		inexact := strings.ContainsAny(variable.ReplaceAllString(bucket, ""), "*?") && !strings.HasSuffix(bucket, "*")
		ofBuckets := hasKey && strings.Trim(key, "*") == ""
		if ofBuckets && key == "" && strings.HasSuffix(bucket, "*") { // without the slash it would match objects
			inexact = true
		}
		if widen && inexact && onBuckets && (ofBuckets || !hasKey) {
			t.lose("%s matches more in ais than in MinIO", r)
		}
		switch {
		case !onBuckets:
		case ofBuckets && (widen || !inexact):
			kept = append(kept, bucket)
		case ofBuckets:
			t.lose("%s does not match buckets in ais: name them", r)
		case !hasKey && inexact && !widen:
			t.lose("%s is dropped, because it would match buckets in ais and does not in MinIO", r)
			continue
		}
		kept = append(kept, r)
	}
	if *list = sorted(kept); len(kept) == 0 && s.denies() {
		s.Resource = texts{"*"}
	}
	return len(kept) > 0
}
