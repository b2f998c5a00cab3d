package serverimport

import (
	"encoding/xml"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/ais/ais/internal/lifecycle"
)

// ruleElements are the elements of a rule that ais knows, by their parent.
var ruleElements = map[string]string{
	"Rule":                           "ID Status Prefix Filter Expiration NoncurrentVersionExpiration AbortIncompleteMultipartUpload",
	"Filter":                         "Prefix Tag And ObjectSizeGreaterThan ObjectSizeLessThan",
	"And":                            "Prefix Tag ObjectSizeGreaterThan ObjectSizeLessThan",
	"Tag":                            "Key Value",
	"Expiration":                     "Days Date ExpiredObjectDeleteMarker",
	"NoncurrentVersionExpiration":    "NoncurrentDays NewerNoncurrentVersions",
	"AbortIncompleteMultipartUpload": "DaysAfterInitiation",
}

// readLifecycle translates the rules one by one. None deletes an object that the source's would keep.
func (s *settings) readLifecycle(text []byte) ([]byte, error) {
	var source, kept lifecycle.Configuration
	var written struct {
		Rules []element `xml:"Rule"`
	}
	if err := errors.Join(xml.Unmarshal(text, &source), xml.Unmarshal(text, &written)); err != nil {
		return nil, err
	}
	for i, r := range source.Rules {
		if err := s.adaptRule(&r, &written.Rules[i]); err != nil {
			s.lose("rule %q is left out: %v", r.ID, err)
			continue
		}
		kept.Rules = append(kept.Rules, r)
	}
	if len(kept.Rules) == 0 {
		return nil, nil
	}
	if err := kept.Check(); err != nil {
		return nil, err
	}
	return kept.Append(nil), nil
}

func (s *settings) adaptRule(r *lifecycle.Rule, written *element) error {
	for _, path := range unknownElements(written, "") {
		if strings.HasPrefix(path, "Filter/") {
			return fmt.Errorf("ais does not know its %s", path)
		}
		s.lose("rule %q: %s is left out", r.ID, path)
	}
	r.Transitions = nil
	r.NoncurrentTransitions = nil
	if err := adaptFilter(r); err != nil {
		return err
	}
	if e := r.Expiration; e != nil {
		timed := e.Days != nil || e.Date != ""
		if e.Marker != nil && *e.Marker && timed {
			s.lose("rule %q: ExpiredObjectDeleteMarker is left out, because the rule also has a time", r.ID)
		}
		if e.Marker != nil && (timed || !*e.Marker) {
			e.Marker = nil
		}
		if !timed && e.Marker == nil {
			r.Expiration = nil
		}
	}
	if n := r.Noncurrent; n != nil && n.Keep != nil && (n.Days == nil || *n.Days == 0) {
		s.lose("rule %q: surplus versions expire after a day, not at once", r.ID)
		n.Days = new(1)
	}
	return (&lifecycle.Configuration{Rules: []lifecycle.Rule{*r}}).Check()
}

// adaptFilter gives a rule the one form of filter that S3 allows. MinIO also writes empty elements, and And with one condition.
func adaptFilter(r *lifecycle.Rule) error {
	parts := []*lifecycle.Conditions{{Prefix: r.Prefix}}
	if r.Filter != nil {
		parts = append(parts, &r.Filter.Conditions, r.Filter.And)
	}
	var chosen lifecycle.Conditions
	count := 0
	for _, part := range parts {
		n := countConditions(part)
		if n > 0 && count > 0 {
			return errors.New("it has several filters")
		}
		if n > 0 {
			chosen = *part
			count = n
		}
	}
	r.Prefix = nil
	r.Filter = &lifecycle.Filter{Conditions: chosen}
	if count > 1 {
		r.Filter = &lifecycle.Filter{And: &chosen}
	}
	return nil
}

// countConditions also removes an empty prefix.
func countConditions(c *lifecycle.Conditions) int {
	if c == nil {
		return 0
	}
	if c.Prefix != nil && *c.Prefix == "" {
		c.Prefix = nil
	}
	n := len(c.Tags)
	for _, set := range []bool{c.Prefix != nil, c.Greater != nil, c.Less != nil} {
		if set {
			n++
		}
	}
	return n
}

func unknownElements(e *element, path string) (paths []string) {
	known := strings.Fields(ruleElements[e.XMLName.Local])
	for i := range e.Children {
		child := &e.Children[i]
		if name := child.XMLName.Local; slices.Contains(known, name) {
			paths = append(paths, unknownElements(child, path+name+"/")...)
		} else if strings.HasPrefix(path, "Filter/") || !child.asksNothing() {
			paths = append(paths, path+name)
		}
	}
	return paths
}
