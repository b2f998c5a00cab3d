package miniopolicy

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"slices"
	"strings"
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
	if b[0] == '[' || b[0] == 'n' { // MinIO stores an absent list as null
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

// document is a policy of MinIO.
type document struct {
	Version, ID string
	Statement   []statement
}

// read refuses an unknown field, because a misspelled one would restrict nothing.
func read(text []byte) (d document, err error) {
	decoder := json.NewDecoder(bytes.NewReader(text))
	decoder.DisallowUnknownFields()
	if err := decoder.Decode(&d); err != nil {
		return d, err
	}
	for i := range d.Statement {
		if err := d.Statement[i].checkForm(); err != nil {
			return d, fmt.Errorf("statement %d %w", i+1, err)
		}
	}
	return d, nil
}

// merged joins the statements that differ only in their resources. Expanded wildcards would otherwise make a policy
// for twenty folders too large.
func merged(statements []statement) (all []statement) {
	indexOf := map[string]int{}
	for _, s := range statements {
		rest := s
		rest.Sid = ""
		rest.Resource = nil
		form, _ := json.Marshal(rest) // it has only strings
		i, seen := indexOf[string(form)]
		if !seen {
			indexOf[string(form)] = len(all)
			all = append(all, s)
			continue
		}
		all[i].Sid = ""
		all[i].Resource = sorted(slices.Concat(all[i].Resource, s.Resource))
	}
	return all
}
