package userinput

import (
	"encoding/json"
	"errors"
	"fmt"
	"unicode/utf8"
)

// CheckJSON returns nil if text is one JSON value in UTF-8. Otherwise the error gives the line and
// column of the first mistake.
func CheckJSON(text []byte) error {
	for at := 0; at < len(text); {
		r, size := utf8.DecodeRune(text[at:])
		if r == 0 || r == utf8.RuneError && size == 1 {
			return fmt.Errorf("%s: the text is not UTF-8: save it with that encoding", Position(text, at))
		}
		at += size
	}
	err := json.Unmarshal(text, new(json.RawMessage))
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fmt.Errorf("%s: %w", Position(text, int(syntax.Offset)-1), err)
	}
	return err
}
