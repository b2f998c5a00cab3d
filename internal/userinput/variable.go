package userinput

import (
	"os"
	"strings"
)

// Variable returns the value of an environment variable without the CR that a file with CRLF line ends leaves there.
func Variable(value string) string { return unlessPath(value, strings.TrimRight(value, "\r")) }

// List splits the value of an environment variable at its commas, and drops the white space around each element.
func List(value string) []string {
	all := strings.Split(value, ",")
	for i, element := range all {
		all[i] = unlessPath(element, strings.TrimSpace(element))
	}
	return all
}

// unlessPath returns trimmed, unless a file has the name given. Earlier releases created directories under such names,
// and a node must keep finding its data there.
func unlessPath(given, trimmed string) string {
	if given != trimmed {
		if _, err := os.Lstat(given); err == nil {
			return given
		}
	}
	return trimmed
}
