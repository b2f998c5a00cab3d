package userinput

import "strings"

// On reports whether a value turns a setting on, as Bool reads it.
func On(s string) bool {
	on, _ := Bool(s) // an error comes with false
	return on
}

// Off reports whether a value turns a setting off: it is empty, or off, none, no, false or disabled in any case.
func Off(s string) bool {
	switch strings.ToLower(strings.TrimSpace(s)) {
	case "", "off", "none", "no", "false", "disabled":
		return true
	}
	return false
}
