package miniopolicy

import (
	"encoding/json"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/ais/ais/internal/policy"
)

// Options say what a policy cannot.
type Options struct {
	// KnowsProxies says that net.trusted_proxies is set. MinIO believes the client address that anybody forwards. Without
	// that setting ais believes none, and would take every client of a reverse proxy for a local one.
	KnowsProxies bool
	// OfRoot says that the policy limits a key of MinIO's root, whose user has another name in ais.
	OfRoot bool
}

// translation is the state of translating one policy.
type translation struct {
	Options
	statements   []statement
	losses       []loss
	number       int  // of the statement in progress
	listsBuckets bool // an Allow does
	anonymous    bool // for TranslateBucket
	administers  bool // an Allow has all admin: actions
}

// loss is one difference, with the numbers of the statements that have it.
type loss struct {
	text       string
	statements []string
}

func (t *translation) lose(format string, args ...any) {
	text := fmt.Sprintf(format, args...)
	i := slices.IndexFunc(t.losses, func(l loss) bool { return l.text == text })
	if i < 0 {
		i = len(t.losses)
		t.losses = append(t.losses, loss{text: text})
	}
	t.losses[i].statements = slices.Compact(append(t.losses[i].statements, strconv.Itoa(t.number)))
}

func (t *translation) report() (lines []string) {
	for _, l := range t.losses {
		switch len(l.statements) {
		case 0:
			lines = append(lines, l.text)
		case 1:
			lines = append(lines, "statement "+l.statements[0]+": "+l.text)
		default:
			lines = append(lines, "statements "+strings.Join(l.statements, ", ")+": "+l.text)
		}
	}
	return lines
}

// Translate returns a policy of ais that grants no more than a policy of MinIO, or nil if nothing is left of it, and what
// was lost.
func Translate(text []byte, o Options) (translated json.RawMessage, losses []string, err error) {
	source, err := read(text)
	if err != nil {
		return nil, nil, err
	}
	t := translation{Options: o, administers: slices.ContainsFunc(source.Statement, allowsAllAdministration)}
	for i, s := range source.Statement {
		t.number = i + 1
		s.Principal = nil
		t.addAdministration(&s)
		t.add(s)
	}
	t.completeAdministration()
	if t.listsBuckets {
		t.statements = append(t.statements, statement{Effect: "Allow", Action: texts{"s3:ListAllMyBuckets"}, Resource: texts{serviceOnly}})
	}
	if len(t.statements) == 0 {
		return nil, t.report(), nil
	}
	translated, err = json.Marshal(map[string]any{"Version": "2012-10-17", "Statement": merged(t.statements)})
	if err != nil {
		return nil, nil, err
	}
	_, err = policy.Parse(translated)
	return translated, t.report(), err
}

// serviceOnly matches the resource of ListBuckets, and no bucket. That request then shows only the buckets that the
// caller may list at that moment, for which MinIO needs no permission.
const serviceOnly = policy.ResourcePrefix + "${*}"

// add translates a statement without admin: actions.
func (t *translation) add(s statement) {
	if !t.actions(&s) {
		return
	}
	t.allActions(&s)
	partial, applies := t.conditions(&s)
	switch {
	case !applies:
	case s.denies():
		t.deny(s, partial)
	default:
		t.allow(s, partial)
	}
}

func (t *translation) deny(s statement, partial partialTests) {
	t.resources(&s, true)
	t.statements = append(t.statements, s)
	requests := s.alsoRefused()
	if t.anonymous && s.names("DeleteObjectVersion") && !s.names("DeleteObject") {
		requests = append(requests, "DeleteObject of a version")
	}
	if len(requests) > 0 {
		t.lose("in ais it also denies %s", strings.Join(requests, ", "))
	}
	also := s.alsoDenied()
	t.addDenial(s, also)
	t.addDenial(s.onWholeBuckets(), s.deniedOnObjects())

	denied := slices.DeleteFunc(objectActions(), func(action string) bool { return !s.namesQualified(action) && !slices.Contains(also, action) })
	if uncovered := slices.DeleteFunc(denied, partial.covers); len(uncovered) > 0 {
		t.lose("it denies without its condition on %s where MinIO gives that another value: %s", partial, abridged(uncovered))
		s.Condition = partial.removedFrom(s.Condition)
		t.addDenial(s, uncovered)
	}
}

// addDenial adds a Deny again, with other actions.
func (t *translation) addDenial(s statement, actions []string) {
	if len(actions) == 0 || len(s.Resource)+len(s.NotResource) == 0 {
		return
	}
	s.Sid = ""
	s.Action = actions
	s.NotAction = nil
	t.statements = append(t.statements, s)
}

// allow translates an Allow. MinIO takes BUCKET/* for the bucket too, which in ais then may only be read.
func (t *translation) allow(s statement, partial partialTests) {
	changes := s.names("CreateBucket") || slices.ContainsFunc(s.allowedActions(), changesBucket)
	named, implied := splitByBucket(s.Resource)
	if !changes || len(implied) == 0 || t.anonymous {
		t.grant(s, partial, true)
		return
	}
	if len(named) > 0 {
		s.Resource = named
		t.grant(s, partial, true)
		s.Sid = ""
	}
	s.Resource = implied
	t.grant(s, partial, false)
}

// grant adds an Allow. Unless mayChange is set, it leaves out the actions that create or change a bucket.
func (t *translation) grant(s statement, partial partialTests, mayChange bool) {
	actions := s.allowedActions()
	if !t.resources(&s, slices.ContainsFunc(actions, isOnBuckets) || s.names("CreateBucket")) {
		return
	}
	t.listsBuckets = t.listsBuckets || s.listsBuckets() && s.matchesBuckets()
	if mayChange && s.grantsWholeBuckets() && !t.anonymous {
		s.Action = texts{"s3:*"}
		t.statements = append(t.statements, s)
		return
	}
	t.noteWithheld(&s, actions)
	if !mayChange {
		t.noteUnchangeable(&s, actions)
		actions = slices.DeleteFunc(actions, changesBucket)
	}
	if !s.matchesBuckets() {
		actions = slices.DeleteFunc(actions, isOnBuckets)
	}
	if uncovered := slices.DeleteFunc(slices.Clone(actions), partial.covers); len(uncovered) > 0 {
		t.lose("dropped where MinIO gives its condition on %s another value: %s", partial, abridged(uncovered))
		actions = slices.DeleteFunc(actions, func(action string) bool { return !partial.covers(action) })
	}
	s.Action = actions
	s.NotAction = nil
	if len(actions) > 0 {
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
