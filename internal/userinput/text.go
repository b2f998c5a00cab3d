package userinput

import (
	"bytes"
	"fmt"
	"os"
	"unicode/utf8"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Text converts a text file to UTF-8 with LF line ends and no byte order mark. It accepts UTF-8 and
// UTF-16 with a byte order mark, which Windows PowerShell writes, and CRLF line ends. Other bytes pass unchanged.
//
// Do not use it for a secret that an earlier release read byte for byte.
func Text(b []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b) // malformed UTF-16 becomes U+FFFD, and is no error
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}

// ReadFile reads a text file and converts it as Text does.
func ReadFile(path string) ([]byte, error) {
	b, err := os.ReadFile(path)
	return Text(b), err
}

// Position describes a byte offset in text as "line 3, column 7". Both count from 1, columns in characters.
func Position(text []byte, offset int) string {
	before := text[:max(0, min(offset, len(text)))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", bytes.Count(before, []byte("\n"))+1, utf8.RuneCount(line)+1)
}
