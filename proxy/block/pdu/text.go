package pdu

import "strings"

// Pair is a key with its value in the text of a login or text PDU.
type Pair struct{ Key, Value string }

// Text is a sequence of pairs.
type Text []Pair

// maxKeyLength is from RFC 7143, section 6.1.
const maxKeyLength = 63

// ParseText decodes pairs of the form key=value, each ended by a zero byte.
func ParseText(data []byte) (Text, error) {
	if len(data) > 0 && data[len(data)-1] != 0 {
		return nil, Malformed("text does not end with a zero byte")
	}
	var text Text
	for item := range strings.SplitSeq(string(data), "\x00") {
		if item == "" {
			continue
		}
		key, value, ok := strings.Cut(item, "=")
		if !ok || key == "" || len(key) > maxKeyLength {
			return nil, Malformed("text item %.70q is not key=value", item)
		}
		text = append(text, Pair{key, value})
	}
	return text, nil
}

// Add appends a pair.
func (t *Text) Add(key, value string) { *t = append(*t, Pair{key, value}) }

// Get returns the first value of a key, or "".
func (t Text) Get(key string) string {
	for _, p := range t {
		if p.Key == key {
			return p.Value
		}
	}
	return ""
}

// Bytes encodes the text.
func (t Text) Bytes() []byte {
	var data []byte
	for _, p := range t {
		data = append(data, p.Key+"="+p.Value+"\x00"...)
	}
	return data
}
