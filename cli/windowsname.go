package cli

import (
	"regexp"
	"strings"
)

// windowsDevice matches the names of devices, which Windows reserves in every directory and with any extension.
var windowsDevice = regexp.MustCompile(`(?i)^(CON|PRN|AUX|NUL|CONIN\$|CONOUT\$|(COM|LPT)[1-9¹²³]) *(\.|$)`)

// validOnWindows reports whether Windows stores a file under exactly this name. A backslash would start a directory, a
// colon an alternate data stream, and a trailing dot or space would be dropped.
func validOnWindows(element string) bool {
	forbidden := func(r rune) bool { return r < ' ' || strings.ContainsRune(`<>:"\|?*`, r) }
	return !strings.ContainsFunc(element, forbidden) && strings.TrimRight(element, ". ") == element && !windowsDevice.MatchString(element)
}
