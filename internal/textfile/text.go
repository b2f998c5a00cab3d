package textfile

import (
	"bytes"
	"os"

	"golang.org/x/text/encoding/unicode"
	"golang.org/x/text/transform"
)

// Decode converts a text file to UTF-8 with LF line ends and no byte order mark. It accepts UTF-8 and
// UTF-16 with a byte order mark, which Windows PowerShell writes, and CRLF line ends. Other bytes pass unchanged.
//
// Do not use it for a secret that an earlier release read byte for byte.
func Decode(b []byte) []byte {
	text, _, _ := transform.Bytes(unicode.BOMOverride(transform.Nop), b) // malformed UTF-16 becomes U+FFFD, and is no error
	return bytes.ReplaceAll(text, []byte("\r\n"), []byte("\n"))
}

// Read reads a text file and converts it as Decode does.
func Read(path string) ([]byte, error) {
	b, err := os.ReadFile(path)
	return Decode(b), err
}
