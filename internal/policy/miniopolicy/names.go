package miniopolicy

import (
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"unicode/utf8"
)

var (
	refusedInNames = regexp.MustCompile(`[^-A-Za-z0-9_.@+=,]`)
	escapedByte    = regexp.MustCompile(`=[0-9A-F]{2}`)
)

// EscapeName returns the name in ais of a group or policy. Each byte that ais does not allow becomes '=' and two
// hexadecimal digits, so "Web Team" is "Web=20Team".
func EscapeName(name string) string {
	return refusedInNames.ReplaceAllStringFunc(name, func(character string) string {
		var escaped strings.Builder
		for _, b := range []byte(character) {
			fmt.Fprintf(&escaped, "=%02X", b)
		}
		return escaped.String()
	})
}

// UnescapeName is the inverse of EscapeName. It leaves alone a name that EscapeName cannot have changed.
func UnescapeName(stored string) string {
	name := escapedByte.ReplaceAllStringFunc(stored, func(escaped string) string {
		b, _ := strconv.ParseUint(escaped[1:], 16, 8) // two digits
		return string([]byte{byte(b)})
	})
	if !utf8.ValidString(name) || EscapeName(name) != stored {
		return stored
	}
	return name
}
