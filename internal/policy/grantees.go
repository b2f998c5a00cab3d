package policy

import (
	"bytes"
	"encoding/json"
	"slices"
)

// RenameGrantees replaces the principals that gain from a bucket policy: those of an Allow, and those that NotPrincipal
// exempts from a Deny. All other bytes stay. The control state applies it, so its results must not change between releases.
func RenameGrantees(document []byte, rename func(principal string) string) []byte {
	return renamePrincipals(document, false, rename)
}

// RenameDenied is RenameGrantees for the other principals: those that a Deny applies to.
func RenameDenied(document []byte, rename func(principal string) string) []byte {
	return renamePrincipals(document, true, rename)
}

// Gains reports whether a principal is one that RenameGrantees would replace.
func (p *Policy) Gains(principal string) bool {
	return slices.ContainsFunc(p.statements, func(s statement) bool {
		return (!s.deny || s.principals.not) && slices.Contains(s.principals.names, principal)
	})
}

func renamePrincipals(document []byte, denied bool, rename func(string) string) []byte {
	return replaceMembers(document, func(field string, statements []byte) []byte {
		if field != "Statement" {
			return statements
		}
		if statements[0] != '[' {
			return renameInStatement(statements, denied, rename)
		}
		return replaceMembers(statements, func(_ string, one []byte) []byte { return renameInStatement(one, denied, rename) })
	})
}

func renameInStatement(statement []byte, denied bool, rename func(string) string) []byte {
	var head struct{ Effect string }
	if json.Unmarshal(statement, &head) != nil {
		return statement
	}
	return replaceMembers(statement, func(field string, principals []byte) []byte {
		if field == "NotPrincipal" && !denied || field == "Principal" && denied == (head.Effect == "Deny") {
			return renameTexts(principals, rename)
		}
		return principals
	})
}

func renameTexts(value []byte, rename func(string) string) []byte {
	name, ok := text(value)
	if !ok {
		return replaceMembers(value, func(_ string, member []byte) []byte { return renameTexts(member, rename) })
	}
	renamed := rename(name)
	if renamed == name {
		return value
	}
	quoted, _ := json.Marshal(renamed) // a string always encodes
	return quoted
}

// replaceMembers replaces each value of a JSON object or array. It returns anything else unchanged.
func replaceMembers(value []byte, replace func(field string, member []byte) []byte) []byte {
	d := json.NewDecoder(bytes.NewReader(value))
	opening, err := d.Token()
	if err != nil {
		return value
	}
	var parts [][]byte
	copied := 0
	for d.More() {
		var field string
		if opening == json.Delim('{') {
			token, _ := d.Token() // Decode meets the same error
			field, _ = token.(string)
		}
		var member json.RawMessage
		if d.Decode(&member) != nil {
			return value
		}
		end := int(d.InputOffset())
		parts = append(parts, value[copied:end-len(member)], replace(field, member))
		copied = end
	}
	return slices.Concat(append(parts, value[copied:])...)
}
