package policy

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"iter"
	"unicode/utf8"
)

// This file cuts valid JSON into its parts, without decoding, copying or checking them again. The control state reads
// every policy that names a removed user within one command, and a decoder for each level of nesting is too slow for that.
// The parts share the memory of the whole. Those of invalid JSON are meaningless.

// part is a member of an object, or an element of an array.
type part struct {
	key    json.RawMessage // with its quotes; nil in an array
	value  json.RawMessage
	offset int // of the value in the object or array
}

// parts yields the parts of an object or an array in order, including those with repeated keys. Other values have none.
func parts(whole []byte) iter.Seq[part] {
	return func(yield func(part) bool) {
		opening := nextToken(whole, 0)
		if opening == len(whole) || whole[opening] != '{' && whole[opening] != '[' {
			return
		}
		var key json.RawMessage
		i := nextToken(whole, opening+1)
		for i < len(whole) && whole[i] != '}' && whole[i] != ']' {
			end := valueEnd(whole, i)
			value := whole[i:end:end]
			if whole[opening] == '{' && key == nil {
				key = value
			} else {
				if !yield(part{key: key, value: value, offset: i}) {
					return
				}
				key = nil
			}
			i = nextToken(whole, end)
		}
	}
}

// nextToken skips blanks and separators.
func nextToken(b []byte, i int) int {
	for i < len(b) && separates(b[i]) {
		i++
	}
	return i
}

func separates(c byte) bool {
	return c == ',' || c == ':' || c == ' ' || c == '\t' || c == '\n' || c == '\r'
}

// valueEnd returns the offset after the value that begins at an offset.
func valueEnd(b []byte, i int) int {
	switch b[i] {
	case '"':
		return stringEnd(b, i)
	case '{', '[':
		return nestedEnd(b, i)
	}
	for i < len(b) && !separates(b[i]) && b[i] != '}' && b[i] != ']' {
		i++
	}
	return i
}

func stringEnd(b []byte, i int) int {
	for i++; i < len(b); i++ {
		switch b[i] {
		case '"':
			return i + 1
		case '\\':
			i++
		}
	}
	return len(b)
}

func nestedEnd(b []byte, i int) int {
	depth := 0
	for i < len(b) {
		switch b[i] {
		case '"':
			i = stringEnd(b, i)
			continue
		case '{', '[':
			depth++
		case '}', ']':
			depth--
		}
		i++
		if depth == 0 {
			break
		}
	}
	return i
}

// members yields the members of a JSON object in order, including repeated ones.
func members(object json.RawMessage) iter.Seq2[string, json.RawMessage] {
	return func(yield func(string, json.RawMessage) bool) {
		for p := range parts(object) {
			key, ok := text(p.key)
			if !ok || !yield(key, p.value) {
				return
			}
		}
	}
}

// arrayOf returns the elements of an array. As in package json, null counts as an empty one.
func arrayOf(array json.RawMessage) (list []json.RawMessage, ok bool) {
	if array[0] != '[' {
		return nil, array[0] == 'n'
	}
	for p := range parts(array) {
		list = append(list, p.value)
	}
	return list, true
}

// text reads a string.
func text(b json.RawMessage) (string, bool) {
	if len(b) < 2 || b[0] != '"' {
		return "", false
	}
	if plain := b[1 : len(b)-1]; bytes.IndexByte(plain, '\\') < 0 && utf8.Valid(plain) {
		return string(plain), true
	}
	unquoted, _ := jsontext.AppendUnquote(nil, b) // it replaces the invalid Unicode that it reports
	return string(unquoted), true
}

// replaceParts replaces each value of an object or array. If none changes, it returns whole itself.
func replaceParts(whole []byte, replace func(part) []byte) []byte {
	var result []byte
	copied := 0
	for p := range parts(whole) {
		replacement := replace(p)
		if bytes.Equal(replacement, p.value) {
			continue
		}
		result = append(result, whole[copied:p.offset]...)
		result = append(result, replacement...)
		copied = p.offset + len(p.value)
	}
	if copied == 0 {
		return whole
	}
	return append(result, whole[copied:]...)
}

// hasValidParts reports whether the parts of a document are valid JSON. It ignores what follows them.
func hasValidParts(document []byte) bool {
	d := jsontext.NewDecoder(bytes.NewBuffer(document), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	opening, err := d.ReadToken()
	hasKeys := opening.Kind() == '{'
	for err == nil && d.PeekKind() != '}' && d.PeekKind() != ']' {
		_, err = d.ReadValue()
		if hasKeys && err == nil {
			_, err = d.ReadValue()
		}
	}
	return err == nil
}
