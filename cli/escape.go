package cli

import (
	"fmt"
	"io"
	"strconv"
	"strings"
	"unicode"
	"unicode/utf8"
)

// Keys may contain any character, and whoever can write to a bucket chooses them. Everything that the commands print,
// except the content of objects, passes through printable or one of the functions below.

// controlsTerminal reports whether a terminal acts on r instead of showing it.
func controlsTerminal(r rune) bool {
	return unicode.In(r, unicode.Cc, unicode.Zl, unicode.Zp, unicode.Bidi_Control)
}

// escapeControls replaces control characters and invalid UTF-8 by Go escapes, except for the characters in keep.
func escapeControls(s, keep string) string {
	var b strings.Builder
	for s != "" {
		r, n := utf8.DecodeRuneInString(s)
		if controlsTerminal(r) && !strings.ContainsRune(keep, r) || r == utf8.RuneError && n == 1 {
			b.WriteString(strings.Trim(strconv.Quote(s[:n]), `"`))
		} else {
			b.WriteString(s[:n])
		}
		s = s[n:]
	}
	return b.String()
}

// escapeMessage makes a message safe to print. It may have several lines.
func escapeMessage(s string) string { return escapeControls(s, "\n\t") }

// escapeJSON escapes the control characters that encoding/json leaves in strings. The value stays the same.
func escapeJSON(document string) string {
	var b strings.Builder
	for _, r := range document {
		if r >= 0x7f && controlsTerminal(r) {
			fmt.Fprintf(&b, `\u%04x`, r)
		} else {
			b.WriteRune(r)
		}
	}
	return b.String()
}

// escapingWriter escapes each write, which must not split a character.
type escapingWriter struct {
	to     io.Writer
	escape func(string) string
}

func (w escapingWriter) Write(p []byte) (int, error) {
	if _, err := io.WriteString(w.to, w.escape(string(p))); err != nil {
		return 0, err
	}
	return len(p), nil
}

// oneLine escapes all control characters in an error that may contain a key, so that the key cannot add lines.
func oneLine(err error) error {
	if err == nil {
		return nil
	}
	return oneLineError{err}
}

type oneLineError struct{ error }

func (e oneLineError) Error() string { return escapeControls(e.error.Error(), "") }
func (e oneLineError) Unwrap() error { return e.error }
