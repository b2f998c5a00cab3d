package policy

import (
	"strings"
	"unicode/utf8"
)

// Wildcards in a compiled pattern: bytes that no UTF-8 text has, so that text that is put in for a variable
// has none.
const (
	anyText = '\xff' // '*'
	anyRune = '\xfe' // '?'
)

// glob is a pattern of literal text, '*' for any text and '?' for any one character.
type glob struct {
	text      string // with wildcards as above
	variables bool   // has ${…}, to be replaced before it is compared
}

// compile makes a pattern. With variables, ${name} stands for the value of a condition key, ${name, 'text'} for text
// where there is none, and ${*}, ${?} and ${$} for these characters.
func compile(s string, variables bool) glob {
	s = strings.ToValidUTF8(s, "\uFFFD")
	var b strings.Builder
	has := false
	for i := 0; i < len(s); i++ {
		if variables && strings.HasPrefix(s[i:], "${") {
			if end := strings.IndexByte(s[i:], '}'); end > 0 {
				name := s[i+2 : i+end]
				switch name {
				case "*", "?", "$":
					b.WriteString(name)
				default:
					has = true
					b.WriteString(s[i : i+end+1])
				}
				i += end
				continue
			}
		}
		switch s[i] {
		case '*':
			b.WriteByte(anyText)
		case '?':
			b.WriteByte(anyRune)
		default:
			b.WriteByte(s[i])
		}
	}
	return glob{text: b.String(), variables: has}
}

func (g glob) match(s string, r *Request) bool {
	pattern := g.text
	if g.variables {
		var ok bool
		if pattern, ok = expand(pattern, r); !ok {
			return false
		}
	}
	return matchGlob(pattern, s)
}

// String returns the pattern as it is written.
func (g glob) String() string {
	return strings.NewReplacer(string([]byte{anyText}), "*", string([]byte{anyRune}), "?").Replace(g.text)
}

// widest returns the pattern with a wildcard for each variable.
func (g glob) widest() string {
	if !g.variables {
		return g.text
	}
	parts := strings.Split(g.text, "${")
	for i := 1; i < len(parts); i++ {
		_, parts[i], _ = strings.Cut(parts[i], "}")
	}
	return strings.Join(parts, string([]byte{anyText}))
}

// expand puts values in the place of variables. It fails where there is neither a value nor a default: then
// nothing matches.
func expand(s string, r *Request) (string, bool) {
	var b strings.Builder
	for {
		begin := strings.Index(s, "${")
		if begin < 0 {
			b.WriteString(s)
			return b.String(), true
		}
		b.WriteString(s[:begin])
		name, rest, ok := strings.Cut(s[begin+2:], "}")
		if !ok {
			b.WriteString(s[begin:])
			return b.String(), true
		}
		s = rest
		name, instead, has := strings.Cut(name, ",")
		key := lower(strings.TrimSpace(name))
		var values []string
		if r.Value != nil {
			values = r.Value(key)
		}
		switch {
		case len(values) == 1, len(values) > 1 && key == principalARNKey:
			b.WriteString(strings.ToValidUTF8(values[0], "\uFFFD"))
		case len(values) == 0 && has:
			b.WriteString(strings.Trim(strings.TrimSpace(instead), "'"))
		default:
			return "", false
		}
	}
}

// matchGlob compares in time proportional to the product of both lengths at worst, without recursion.
func matchGlob(pattern, s string) bool {
	p, i := 0, 0
	star, from := -1, 0 // the last '*', and where the text behind it was tried last
	for i < len(s) {
		if p < len(pattern) && pattern[p] == anyText {
			star, from = p, i
			p++
			continue
		}
		if p < len(pattern) && pattern[p] == anyRune {
			_, size := utf8.DecodeRuneInString(s[i:])
			i += size
			p++
			continue
		}
		if p < len(pattern) && pattern[p] == s[i] {
			p++
			i++
			continue
		}
		if star < 0 {
			return false
		}
		_, size := utf8.DecodeRuneInString(s[from:])
		from += size
		p, i = star+1, from
	}
	for p < len(pattern) && pattern[p] == anyText {
		p++
	}
	return p == len(pattern)
}
