package policy

import (
	"bytes"
	"encoding/json"
	"slices"
	"strings"
)

// RenameGrantees replaces the principals that gain from a bucket policy: those of an Allow, and those that NotPrincipal
// exempts from a Deny. All other bytes stay. The control state applies it, so its results must not change between releases.
func RenameGrantees(document []byte, selected Selection, rename func(principal string) string) []byte {
	return replacePrincipals(document, selected, false, func(element []byte) []byte { return renameTexts(element, rename) })
}

// RenameDenied is RenameGrantees for the other principals: those that a Deny applies to.
func RenameDenied(document []byte, selected Selection, rename func(principal string) string) []byte {
	return replacePrincipals(document, selected, true, func(element []byte) []byte { return renameTexts(element, rename) })
}

// WidenDenials makes each Deny that RenameDenied would change apply to everyone. That never lengthens a policy.
func WidenDenials(document []byte, selected Selection, rename func(principal string) string) []byte {
	return replacePrincipals(document, selected, true, func(element []byte) []byte {
		if bytes.Equal(renameTexts(element, rename), element) {
			return element
		}
		return []byte(`"*"`)
	})
}

// Gains reports whether a principal is one that RenameGrantees would replace.
func (p *Policy) Gains(principal string) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return (!s.deny || s.principals.not) && slices.Contains(s.principals.names, principal)
	})
}

// replacePrincipals replaces the elements Principal and NotPrincipal whose principals are denied, or else those that gain.
func replacePrincipals(document []byte, selected Selection, denied bool, replace func(element []byte) []byte) []byte {
	replaceInSelected := func(statement part) []byte {
		if !selected(statement.value) {
			return statement.value
		}
		return replaceInStatement(statement.value, denied, replace)
	}
	return replaceParts(document, func(statements part) []byte {
		if field, _ := text(statements.key); field != "Statement" {
			return statements.value
		}
		if statements.value[0] != '[' {
			return replaceInSelected(statements)
		}
		return replaceParts(statements.value, replaceInSelected)
	})
}

func replaceInStatement(statement []byte, denied bool, replace func(element []byte) []byte) []byte {
	effect, ok := effectOf(statement)
	if !ok {
		return statement
	}
	return replaceParts(statement, func(principals part) []byte {
		field, _ := text(principals.key)
		if field == "NotPrincipal" && !denied || field == "Principal" && denied == (effect == "Deny") {
			return replace(principals.value)
		}
		return principals.value
	})
}

// effectOf reads the Effect as package json reads a field: its key in any case, the last value, and only strings or null.
func effectOf(statement []byte) (effect string, ok bool) {
	for key, value := range members(statement) {
		if !strings.EqualFold(key, "Effect") || value[0] == 'n' {
			continue
		}
		effect, ok = text(value)
		if !ok {
			return "", false
		}
	}
	return effect, true
}

func renameTexts(value []byte, rename func(string) string) []byte {
	name, ok := text(value)
	if !ok {
		return replaceParts(value, func(p part) []byte { return renameTexts(p.value, rename) })
	}
	renamed := rename(name)
	if renamed == name {
		return value
	}
	quoted, _ := json.Marshal(renamed) // a string always encodes
	return quoted
}
