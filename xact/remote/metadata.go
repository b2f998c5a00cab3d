package remote

import (
	"encoding/base64"
	"mime"
	"net/http"
	"strings"
	"unicode/utf8"
)

const metaPrefix = "X-Amz-Meta-"

// headerUnpack looks like user metadata, but makes MinIO store the members of a tar file, under any keys that the remote's
// credentials may write. It is never sent.
const headerUnpack = metaPrefix + "Snowball-Auto-Extract"

func hasControl(value string) bool {
	return strings.ContainsFunc(value, func(c rune) bool { return c < ' ' && c != '\t' || c == 0x7f })
}

func signedVariously(value string) bool {
	return strings.Contains(value, "  ") || strings.ContainsFunc(value, func(c rune) bool { return c < ' ' || c > '~' })
}

// EncodeMetadata returns a value of user metadata as RFC 2047 words, if HTTP, a signature or the receiver would change it otherwise.
func EncodeMetadata(value string) string {
	if !utf8.ValidString(value) {
		return value
	}
	if words := mime.QEncoding.Encode("UTF-8", value); words != value {
		return words
	}
	if strings.Contains(value, "\t") || strings.TrimSpace(value) != value || decodeMetadata(value) != value {
		return encodedWord(value)
	}
	return value
}

func encodedWord(value string) string {
	return "=?UTF-8?b?" + base64.StdEncoding.EncodeToString([]byte(value)) + "?="
}

// encodeSpaces replaces h if its user metadata has runs of spaces, which Garage signs in its own way. Other stores keep them as they are.
func encodeSpaces(h *http.Header) (changed bool) {
	encoded := h.Clone()
	for name, values := range encoded {
		for i, value := range values {
			if strings.HasPrefix(name, metaPrefix) && strings.Contains(value, "  ") {
				values[i], *h, changed = encodedWord(value), encoded, true
			}
		}
	}
	return changed
}

// decodeMetadata keeps a value whose words are broken, or that no header could carry once it is decoded.
func decodeMetadata(value string) string {
	if decoded, err := new(mime.WordDecoder).DecodeHeader(value); err == nil && !hasControl(decoded) {
		return decoded
	}
	return value
}

func decodeUserMetadata(h http.Header) {
	for name, values := range h {
		if strings.HasPrefix(name, metaPrefix) {
			for i, value := range values {
				values[i] = decodeMetadata(value)
			}
		}
	}
}
