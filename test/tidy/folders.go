package tidy

import (
	"slices"
	"strings"
)

// internalFolders are the only folders of internal/. Each is a subsystem, or a package that a release had there.
var internalFolders = []string{"block", "cluster", "jobs", "program", "redundancy", "request", "storage", "testing",
	"faultfs", "mutants", "testport", "tidy"}

// CheckFolders: a package in internal/ lies in one of the listed folders.
func CheckFolders(t *Tree, allowed []string) (found []Problem) {
	for folder := range t.Packages {
		below, ok := strings.CutPrefix(folder, "internal/")
		if first, _, _ := strings.Cut(below, "/"); ok && !slices.Contains(allowed, first) {
			found = append(found, Problem{folder, "is in no subsystem: put it below one of internal/" + strings.Join(allowed, ", ")})
		}
	}
	return found
}
