package textfile

import (
	"bytes"
	"fmt"
	"io"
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

// fileMax is the largest text file, in bytes. A bundle of all public CAs has a twentieth of it.
const fileMax = 4 << 20

// Read reads a text file of up to 4 MiB, and converts it as Decode does.
func Read(path string) ([]byte, error) {
	f, err := os.Open(path)
	if err != nil {
		return nil, err
	}
	defer func() { _ = f.Close() }()
	b, err := io.ReadAll(io.LimitReader(f, fileMax+1))
	if len(b) > fileMax {
		return nil, fmt.Errorf("%s is larger than 4 MiB: check that it is the right file", path)
	}
	return Decode(b), err
}
