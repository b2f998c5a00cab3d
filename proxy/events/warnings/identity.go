package warnings

import (
	"regexp"
	"slices"
	"strings"
)

// figure matches a count, size, rate, percentage, duration or time.
var figure = regexp.MustCompile(`^(\d[\d,]*(\.\d+)?(%|[KMGTPE]?i?B(/s)?)?|(\d+(\.\d+)?([dhms]|[mµn]s))+|\d\d:\d\d(:\d\d)?|\d{4}-\d\d-\d\d(T\S+)?)$`)

var (
	// namingWords come before a name, which is never a figure or a plural.
	namingWords = []string{"bucket", "device", "group", "mountpath", "node", "policy", "remote", "user"}
	// inflected are the words whose form follows a figure in another way than by a final s.
	inflected = []string{"is", "are", "has", "have", "does", "do", "copy", "copies"}
)

// identity returns what stays the same while a warning lasts: its first clause, without figures. Later clauses have
// errors, progress and advice.
//
//	bucket 2024 survives the loss of 0 nodes or 1 disk; copies=3 promises…  →  bucket 2024 survive the los of node or disk
func identity(warning string) string {
	clause := before(before(before(warning, "; "), ". "), ": ")
	var kept []string
	naming, counting := false, false // what the previous word does
	for word := range strings.FieldsSeq(clause) {
		word = strings.Trim(word, "(),")
		switch {
		case naming:
			kept = append(kept, word)
		case !figure.MatchString(word) && !slices.Contains(inflected, word):
			kept = append(kept, strings.TrimSuffix(word, "s"))
		}
		naming = !naming && !counting && slices.Contains(namingWords, word) // "1 node" names none
		counting = figure.MatchString(word)
	}
	return strings.Join(kept, " ")
}

func before(text, separator string) string {
	head, _, _ := strings.Cut(text, separator)
	return head
}
