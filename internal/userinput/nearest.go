package userinput

import (
	"fmt"
	"strings"
)

// Nearest returns the known name that a mistyped name most likely means, or "" if none is close.
// It ignores case and the difference between - and _. A name also matches a known name that it
// begins, or whose last dotted part it is.
func Nearest(name string, known []string) string {
	fold := func(s string) string { return strings.ReplaceAll(strings.ToLower(s), "_", "-") }
	name = fold(name)
	// Scores are doubled distances, so that a partial match ranks between one edit and two.
	nearest, best := "", 2*min(3, (len(name)+1)/3)+2
	for _, candidate := range known {
		k := fold(candidate)
		score := best
		if len(name) <= 2*len(k) {
			score = 2 * editDistance(name, k)
		}
		switch {
		case strings.HasSuffix(k, "."+name):
			score = 1
		case len(name) >= 3 && strings.HasPrefix(k, name):
			score = min(score, 3)
		}
		if score < best {
			nearest, best = candidate, score
		}
	}
	return nearest
}

// Suggest returns `: did you mean "NAME"?` for the Nearest name, to end an error message with.
// If no name is close it returns ": " and otherwise.
func Suggest(name string, known []string, otherwise string) string {
	if nearest := Nearest(name, known); nearest != "" {
		return fmt.Sprintf(": did you mean %q?", nearest)
	}
	return ": " + otherwise
}

// editDistance counts the insertions, deletions, replacements and swaps of neighbors that turn a into b
// (the optimal string alignment distance).
func editDistance(a, b string) int {
	older, previous, row := make([]int, len(b)+1), make([]int, len(b)+1), make([]int, len(b)+1)
	for j := range row {
		row[j] = j
	}
	for i := range len(a) {
		older, previous, row = previous, row, older
		row[0] = i + 1
		for j := range len(b) {
			replace := previous[j]
			if a[i] != b[j] {
				replace++
			}
			row[j+1] = min(replace, row[j]+1, previous[j+1]+1)
			if i > 0 && j > 0 && a[i] == b[j-1] && a[i-1] == b[j] {
				row[j+1] = min(row[j+1], older[j-1]+1)
			}
		}
	}
	return row[len(b)]
}
