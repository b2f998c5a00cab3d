package policy

import (
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"slices"
	"unicode/utf8"
)

// Statements returns the statements of a valid document.
func Statements(document string) (list []json.RawMessage) {
	for key, value := range members([]byte(document)) {
		if key == "Statement" {
			list, _ = statementList(value)
		}
	}
	return list
}

// WithStatements replaces the statements of a document, which may be empty. Without statements it returns "".
func WithStatements(document string, list []json.RawMessage) string {
	if len(list) == 0 {
		return ""
	}
	top := map[string]any{}
	if document == "" {
		top["Version"] = "2012-10-17"
	}
	for key, value := range members([]byte(document)) {
		top[key] = value
	}
	top["Statement"] = list
	return string(encode(top))
}

// Selection reports whether an edit has to read a statement. One that it passes over stays as it is.
type Selection func(statement []byte) bool

// DropPrincipals removes principals from a bucket policy, and the statements that then apply to nobody. The policy says
// the same as before to everyone else. It is "" if no statement is left. A policy stays as it is if its outline or a
// selected statement is doubtful, because writing that again could lose a Deny.
//
// Commands of the control state store the result, so it must stay the same in every release.
func DropPrincipals(document string, selected Selection, gone func(principal string) bool) string {
	anyone := func(string) bool { return true }
	p, statements, err := parseOutline([]byte(document), anyBucket, anyone)
	if err != nil {
		return document
	}
	var kept []json.RawMessage
	changed := false
	for i, written := range statements {
		if !selected(written) && utf8.Valid(written) { // an encoder may replace invalid bytes
			kept = append(kept, written)
			continue
		}
		if err := p.add(written, i+1, false, anyBucket, anyone); err != nil || len(p.doubts) > 0 {
			return document
		}
		if s := p.statements[len(p.statements)-1]; slices.ContainsFunc(s.principals.names, gone) {
			written = s.without(gone)
			changed = true
		}
		if written != nil {
			kept = append(kept, written)
		}
	}
	if !changed {
		return document
	}
	return WithStatements(document, kept)
}

// without returns the text of the statement without some principals, or nil if it then applies to nobody.
func (s *statement) without(gone func(string) bool) json.RawMessage {
	elements := elementsOf(s.origin.Text)
	element := "Principal"
	if s.principals.not {
		element = "NotPrincipal"
	}
	left := principalsWithout(elements[element].(json.RawMessage), gone)
	switch {
	case left != nil:
		elements[element] = left
	case s.principals.not: // no exception is left
		delete(elements, element)
		elements["Principal"] = "*"
	default:
		return nil
	}
	return encode(elements)
}

// principalsWithout returns nil if nobody is left. It keeps the form of the element, so that the document cannot grow.
func principalsWithout(element json.RawMessage, gone func(string) bool) any {
	if element[0] == '{' {
		kinds := map[string]any{}
		for kind, value := range members(element) {
			if left := principalsWithout(value, gone); left != nil {
				kinds[kind] = left
			}
		}
		if len(kinds) == 0 {
			return nil
		}
		return kinds
	}
	names, _ := texts(element, false)
	if !slices.ContainsFunc(names, gone) {
		return element
	}
	names = slices.DeleteFunc(names, gone)
	if len(names) == 0 {
		return nil
	}
	return names
}

// encode escapes nothing for HTML or JavaScript, which could push a document over its limit.
func encode(object map[string]any) json.RawMessage {
	text, err := jsonv2.Marshal(object, json.DefaultOptionsV1(), jsontext.EscapeForHTML(false), jsontext.EscapeForJS(false))
	if err != nil {
		panic("policy: encode parsed JSON: " + err.Error())
	}
	return text
}
