package userinput

import (
	"bytes"
	"fmt"
	"unicode/utf8"
)

// Position describes the character at a byte offset in text as "line 3, column 7". Both count from 1, columns in characters.
func Position(text []byte, offset int) string {
	offset = max(0, min(offset, len(text)))
	for 0 < offset && offset < len(text) && !utf8.RuneStart(text[offset]) {
		offset--
	}
	before := text[:offset]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", bytes.Count(before, []byte("\n"))+1, utf8.RuneCount(line)+1)
}
