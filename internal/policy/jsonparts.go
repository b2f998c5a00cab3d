package policy

import (
	"bytes"
	"encoding/json"
	"encoding/json/jsontext"
	"iter"
	"unicode/utf8"
)

// The control state reads every policy that names a removed user within one command. So a document is cut into parts
// that share its memory, and only the strings that are needed are decoded.

// part is a member of an object, or an element of an array.
type part struct {
	key    json.RawMessage // with its quotes; nil in an array
	value  json.RawMessage
	offset int // of the value in the object or array
}

// parts yields the parts of an object or an array in order, including those with repeated keys. Other values have none.
// Invalid JSON in a part ends them with an error.
func parts(whole []byte) iter.Seq2[part, error] {
	return func(yield func(part, error) bool) {
		d := jsontext.NewDecoder(bytes.NewBuffer(whole), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true)) // as package json
		opening, err := d.ReadToken()
		kind := opening.Kind()
		if err != nil || kind != '{' && kind != '[' {
			return
		}
		for d.PeekKind() != '}' && d.PeekKind() != ']' {
			var p part
			if kind == '{' {
				p.key, _, err = readValue(d, whole)
			}
			if err == nil {
				p.value, p.offset, err = readValue(d, whole)
			}
			if !yield(p, err) || err != nil {
				return
			}
		}
	}
}

// readValue returns the next value of a decoder in the memory of its input.
func readValue(d *jsontext.Decoder, input []byte) (value json.RawMessage, offset int, err error) {
	read, err := d.ReadValue()
	end := int(d.InputOffset())
	offset = end - len(read)
	return input[offset:end:end], offset, err
}

// members yields the members of a JSON object in order, including repeated ones.
func members(object json.RawMessage) iter.Seq2[string, json.RawMessage] {
	return func(yield func(string, json.RawMessage) bool) {
		for p, err := range parts(object) {
			key, ok := text(p.key)
			if err != nil || !ok || !yield(key, p.value) {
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
	for p, err := range parts(array) {
		if err != nil {
			return nil, false
		}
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

// replaceParts replaces each value of an object or array. If none changes, or one is invalid, it returns whole itself.
func replaceParts(whole []byte, replace func(part) []byte) []byte {
	var result []byte
	copied := 0
	for p, err := range parts(whole) {
		if err != nil {
			return whole
		}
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
