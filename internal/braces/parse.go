package braces

import (
	"math"
	"strings"

	"github.com/ais/ais"
)

// lengthMax bounds the text of a template, in bytes.
const lengthMax = 4 << 10

// Parse reads a template. A text without braces is a template of one name. The error is of kind Invalid.
func Parse(text string) (*Template, error) {
	if text == "" || len(text) > lengthMax {
		return nil, ais.Errorf(ais.Invalid, "a template must have 1 to %d bytes", lengthMax)
	}
	t := &Template{count: 1}
	for rest := text; rest != ""; {
		p, after, err := nextPart(rest)
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "template %.200q: %w", text, err)
		}
		if t.count > math.MaxInt64/p.count {
			return nil, ais.Errorf(ais.Invalid, "template %.200q has too many names", text)
		}
		t.parts, t.count, rest = append(t.parts, p), t.count*p.count, after
	}
	return t, nil
}

// nextPart reads the group or the plain text at the start of s.
func nextPart(s string) (p part, rest string, err error) {
	switch s[0] {
	case '}':
		return p, "", ais.Errorf(ais.Invalid, `'}' has no '{' (write \} for a brace in a name)`)
	case '{':
		return group(s)
	}
	text, rest := until(s, "{}")
	return part{texts: []string{text}, count: 1}, rest, nil
}

func group(s string) (p part, rest string, err error) {
	for rest = s; rest[0] != '}'; {
		var text string
		if text, rest = until(rest[1:], "{},"); rest == "" || rest[0] == '{' {
			return p, "", ais.Errorf(ais.Invalid, `'{' is not closed (groups do not nest; write \{ for a brace in a name)`)
		}
		p.texts = append(p.texts, text)
	}
	if p.count = int64(len(p.texts)); p.count == 1 {
		p, err = numbers(p.texts[0])
	}
	return p, rest[1:], err
}

// until returns the unescaped text before the first of the stop characters, and the rest from that character on.
func until(s, stops string) (text, rest string) {
	var b strings.Builder
	for ; s != "" && strings.IndexByte(stops, s[0]) < 0; s = s[1:] {
		if s[0] == '\\' && len(s) > 1 && strings.IndexByte(`{},\`, s[1]) >= 0 {
			s = s[1:]
		}
		b.WriteByte(s[0])
	}
	return b.String(), s
}

// numbers reads FIRST..LAST[..STEP].
func numbers(text string) (part, error) {
	fields := strings.Split(text, "..")
	values, valid := [3]int64{2: 1}, len(fields) == 2 || len(fields) == 3
	for i := 0; valid && i < len(fields); i++ {
		values[i], valid = number(fields[i])
	}
	first, last, step := values[0], values[1], values[2]
	switch {
	case !valid:
		return part{}, ais.Errorf(ais.Invalid, "{%.100s} is neither a range such as {000..999} or {0..100..10}, nor a list such as {a,b}", text)
	case step == 0:
		return part{}, ais.Errorf(ais.Invalid, "{%.100s}: the step must be at least 1", text)
	case last < first:
		step = -step
	}
	p := part{first: first, step: step, count: (last-first)/step + 1}
	for _, bound := range fields[:2] {
		if len(bound) > 1 && bound[0] == '0' {
			p.width = max(len(fields[0]), len(fields[1]))
		}
	}
	return p, nil
}
