package policy

import (
	"bytes"
	"encoding/json/jsontext"
	"io"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/ais/ais/internal/userinput"
)

// NormalizeDates rewrites the dates in the conditions of a new document, such as "2027-03-01 14:00", to the form that
// Parse reads. All else stays byte for byte, and so does a document that is no JSON.
//
// Parse itself must not read more forms, because stored policies would then grant more.
func NormalizeDates(document []byte) []byte {
	d := jsontext.NewDecoder(bytes.NewBuffer(document), jsontext.AllowDuplicateNames(true))
	var rewritten []byte
	copied := 0
	for {
		if d.PeekKind() != '"' {
			if _, err := d.ReadToken(); err == io.EOF {
				return append(rewritten, document[copied:]...)
			} else if err != nil {
				return document
			}
			continue
		}
		quoted, err := d.ReadValue()
		if err != nil {
			return document
		}
		text := string(quoted[1 : len(quoted)-1])
		if _, readable := parseTime(text); readable || !inDateCondition(d) {
			continue
		}
		if t, err := userinput.Time(text, time.UTC); err == nil {
			end := int(d.InputOffset())
			rewritten = append(rewritten, document[copied:end-len(quoted)]...)
			rewritten = strconv.AppendQuote(rewritten, t.Format(time.RFC3339Nano))
			copied = end
		}
	}
}

// inDateCondition reports whether the string that d has read is a value below Condition, a Date operator and a key.
func inDateCondition(d *jsontext.Decoder) bool {
	if kind, read := d.StackIndex(d.StackDepth()); kind == '{' && read%2 == 1 {
		return false // it is the name of a member
	}
	path := slices.Collect(d.StackPointer().Tokens())
	i := slices.Index(path, "Condition")
	return i >= 0 && i+2 < len(path) && strings.Contains(path[i+1], "Date")
}
