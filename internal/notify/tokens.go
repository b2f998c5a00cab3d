package notify

import (
	"strings"

	"github.com/ais/ais"
)

// ParseTokens reads the bearer tokens of webhooks: NAME=TOKEN, with blanks between them. Errors quote none of the text.
func ParseTokens(text string) (map[string]string, error) {
	tokens := map[string]string{}
	for i, field := range strings.Fields(text) {
		name, token, _ := strings.Cut(field, "=")
		if name == "" || strings.Trim(token, "=") == "" || strings.ContainsFunc(field, func(c rune) bool { return c < '!' || c > '~' }) {
			return nil, ais.Errorf(ais.Invalid, "token %d: want NAME=TOKEN in printable ASCII, without the word Bearer", i+1)
		}
		if tokens[name] != "" {
			return nil, ais.Errorf(ais.Invalid, "token %d: its webhook is listed twice", i+1)
		}
		tokens[name] = token
	}
	return tokens, nil
}

// UnredactTokens is Unredact for tokens, which Redact hides with namesOnly.
func UnredactTokens(text, current string) (string, error) {
	known, _ := ParseTokens(current) // it was validated when it was set
	fields := strings.Fields(text)
	for i, field := range fields {
		if name, ok := strings.CutSuffix(field, "="+redacted); ok {
			if known[name] == "" {
				return "", ais.Errorf(ais.Invalid, "token %d is %s: give the token itself", i+1, redacted)
			}
			fields[i] = name + "=" + known[name]
		}
	}
	return strings.Join(fields, " "), nil
}
