package userinput

import (
	"fmt"
	"regexp"
	"slices"
	"strings"
	"unicode"
)

// Words splits a list whose items cannot contain commas, at commas and white space.
func Words(s string) []string {
	return strings.FieldsFunc(s, func(r rune) bool { return r == ',' || unicode.IsSpace(r) })
}

// Pairs splits a list of NAME=VALUE at white space. A value may contain commas, so a comma never separates. A pair is
// refused if its comma could be meant to, unless the value is in double quotes or the pair is one of known.
// valid reports whether a text is one correct pair. Errors quote none of the text.
func Pairs(s string, known []string, valid func(string) bool) ([]string, error) {
	pairs := strings.Fields(s)
	for i, pair := range pairs {
		ambiguous := func(pair string) bool {
			before, endsInComma := strings.CutSuffix(pair, ",")
			return endsInComma && i < len(pairs)-1 && valid(before) || joinsPairs(pair, valid)
		}
		if slices.Contains(known, pair) {
			continue
		}
		if m := quotedPair.FindStringSubmatch(pair); m != nil && ambiguous(m[1]+m[2]) {
			pairs[i] = m[1] + m[2]
		} else if ambiguous(pair) {
			return nil, fmt.Errorf(`entry %d is ambiguous: separate entries with spaces, not commas; if the comma is part of the value, write NAME="VALUE"`, i+1)
		}
	}
	return pairs, nil
}

var (
	quotedPair = regexp.MustCompile(`^([^=]+=)"(.*)"$`)
	nextPair   = regexp.MustCompile(`,[^,=]+=`)
)

// joinsPairs reports whether a text can be read as several pairs with commas between them.
func joinsPairs(text string, valid func(string) bool) bool {
	commas := nextPair.FindAllStringIndex(text, -1)
	if len(commas) == 0 || !valid(text[:commas[0][0]]) {
		return false
	}
	end := len(text)
	for _, comma := range slices.Backward(commas) {
		if valid(text[comma[0]+1 : end]) {
			return true
		}
		end = comma[0]
	}
	return false
}
