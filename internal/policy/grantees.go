package policy

import (
	"encoding/json"
	"slices"
	"strings"
)

// RenameGrantees replaces the principals that gain from a bucket policy: those of an Allow, and those that NotPrincipal
// exempts from a Deny. All other bytes stay. The control state applies it, so its results must not change between releases.
func RenameGrantees(document []byte, selected Selection, rename func(principal string) string) []byte {
	return renamePrincipals(document, selected, false, rename)
}

// RenameDenied is RenameGrantees for the other principals: those that a Deny applies to.
func RenameDenied(document []byte, selected Selection, rename func(principal string) string) []byte {
	return renamePrincipals(document, selected, true, rename)
}

// Gains reports whether a principal is one that RenameGrantees would replace.
func (p *Policy) Gains(principal string) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return (!s.deny || s.principals.not) && slices.Contains(s.principals.names, principal)
	})
}

func renamePrincipals(document []byte, selected Selection, denied bool, rename func(string) string) []byte {
	renameInSelected := func(statement part) []byte {
		if !selected(statement.value) {
			return statement.value
		}
		return renameInStatement(statement.value, denied, rename)
	}
	return replaceParts(document, func(statements part) []byte {
		if field, _ := text(statements.key); field != "Statement" {
			return statements.value
		}
		if statements.value[0] != '[' {
			return renameInSelected(statements)
		}
		return replaceParts(statements.value, renameInSelected)
	})
}

func renameInStatement(statement []byte, denied bool, rename func(string) string) []byte {
	effect, ok := effectOf(statement)
	if !ok {
		return statement
	}
	return replaceParts(statement, func(principals part) []byte {
		field, _ := text(principals.key)
		if field == "NotPrincipal" && !denied || field == "Principal" && denied == (effect == "Deny") {
			return renameTexts(principals.value, rename)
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
