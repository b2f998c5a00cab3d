package userinput

import (
	"bytes"
	"encoding/binary"
	"fmt"
	"os"
	"unicode/utf16"
	"unicode/utf8"
)

// Text converts a text file to UTF-8 with LF line ends and no byte order mark. It accepts UTF-8 and
// UTF-16 with a byte order mark, which Windows PowerShell writes, and CRLF or CR line ends.
// Other bytes pass unchanged. The result may share memory with b.
//
// Do not use it for a secret that an earlier release read byte for byte.
func Text(b []byte) []byte {
	switch {
	case len(b)%2 != 0:
	case bytes.HasPrefix(b, []byte{0xff, 0xfe}):
		b = fromUTF16(b, binary.LittleEndian)
	case bytes.HasPrefix(b, []byte{0xfe, 0xff}):
		b = fromUTF16(b, binary.BigEndian)
	}
	b = bytes.TrimPrefix(b, []byte("\ufeff"))
	if bytes.IndexByte(b, '\r') < 0 {
		return b
	}
	return bytes.ReplaceAll(bytes.ReplaceAll(b, []byte("\r\n"), []byte("\n")), []byte("\r"), []byte("\n"))
}

// ReadFile reads a text file and converts it as Text does.
func ReadFile(path string) ([]byte, error) {
	b, err := os.ReadFile(path)
	return Text(b), err
}

func fromUTF16(b []byte, order binary.ByteOrder) []byte {
	units := make([]uint16, len(b)/2)
	for i := range units {
		units[i] = order.Uint16(b[2*i:])
	}
	return []byte(string(utf16.Decode(units)))
}

// Position describes a byte offset in text as "line 3, column 7". Both count from 1, columns in characters.
func Position(text []byte, offset int) string {
	before := text[:max(0, min(offset, len(text)))]
	line := before[bytes.LastIndexByte(before, '\n')+1:]
	return fmt.Sprintf("line %d, column %d", bytes.Count(before, []byte("\n"))+1, utf8.RuneCount(line)+1)
}
