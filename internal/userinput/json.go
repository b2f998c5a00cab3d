package userinput

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"
)

// CheckJSON returns nil if text is one JSON value in UTF-8. Otherwise the error gives the line and
// column of the first mistake and, for the usual mistakes, the correction.
func CheckJSON(text []byte) error {
	if len(bytes.TrimSpace(text)) == 0 {
		return errors.New("the JSON document is empty")
	}
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == 0 || r == utf8.RuneError && size == 1 {
			return fmt.Errorf("%s: the text is not UTF-8: save it with that encoding", Position(text, at))
		}
		at += size
	}
	if json.Valid(text) {
		return nil
	}
	// The appended byte is invalid everywhere, so a truncated document fails on it.
	err := json.Unmarshal(append(bytes.Clone(text), 0), new(json.RawMessage))
	syntax, ok := errors.AsType[*json.SyntaxError](err)
	if !ok {
		return err
	}
	at := int(syntax.Offset) - 1
	before := bytes.TrimRight(text[:at], " \t\r\n")
	r, _ := utf8.DecodeRune(text[at:])
	cause := syntax.Error()
	switch {
	case at == len(text):
		cause = "the JSON document ends too early: close every quote, bracket and brace"
	case (r == '}' || r == ']') && bytes.HasSuffix(before, []byte(",")):
		at, cause = len(before)-1, fmt.Sprintf("JSON allows no comma before %q: remove it", r)
	case r == '/' || r == '#':
		cause = "JSON has no comments: remove this one"
	case bytes.ContainsRune([]byte("'‘’“”„"), r):
		cause = fmt.Sprintf(`JSON strings need straight double quotes: replace %c with "`, r)
	case r >= utf8.RuneSelf:
		cause = fmt.Sprintf("unexpected character %U in JSON: remove it", r)
	}
	return fmt.Errorf("%s: %s", Position(text, at), cause)
}
