package control

import (
	"slices"
	"strconv"
	"strings"
)

// fewNames is up to how many names are searched one by one, which is faster for a few.
const fewNames = 16

// containsAny returns a function that reports whether a text contains one of some names. They can be the thousands of keys of a user.
func containsAny(names []string) func(text string) bool {
	if len(names) <= fewNames {
		return func(text string) bool {
			return slices.ContainsFunc(names, func(name string) bool { return strings.Contains(text, name) })
		}
	}
	var pairs []string
	for _, name := range names {
		pairs = append(pairs, name, name+".")
	}
	lengthen := strings.NewReplacer(pairs...) // it searches for all names in one pass
	return func(text string) bool { return len(lengthen.Replace(text)) > len(text) }
}

// unescaped resolves the escapes of JSON that can hide an ASCII name. It is much cheaper than parsing.
func unescaped(document string) string {
	var plain strings.Builder
	for {
		i := strings.IndexByte(document, '\\')
		if i < 0 {
			return plain.String() + document
		}
		plain.WriteString(document[:i])
		r, _, rest, err := strconv.UnquoteChar(document[i:], '"')
		if err != nil { // Go has no \/
			document = document[i+1:]
			continue
		}
		plain.WriteRune(r)
		document = rest
	}
}
