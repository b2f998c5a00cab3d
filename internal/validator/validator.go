package validator

import (
	"crypto/sha256"
	"fmt"
	"strings"

	"github.com/ais/ais"
)

// None is the validator of a document that does not exist.
const None = `"none"`

// Noun marks the error of a write whose document has changed since it was read.
const Noun ais.Noun = "If-Match"

// Of returns the validator of some texts, or of lists, maps and structs of texts. It includes the quotes.
func Of(content ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", content))
	return fmt.Sprintf(`"%x"`, sum[:16])
}

// Check fails unless the header If-Match is empty or names the current validator. what names the document.
func Check(ifMatch, current, what string) error {
	if ifMatch == "" {
		return nil
	}
	for tag := range strings.SplitSeq(ifMatch, ",") {
		// A reverse proxy that compresses a reply marks its ETag as weak.
		tag = strings.TrimPrefix(strings.TrimSpace(tag), "W/")
		if tag == "*" && current != None || strings.Trim(tag, `"`) == strings.Trim(current, `"`) {
			return nil
		}
	}
	return ais.NounErrorf(ais.Precondition, Noun, "%s has changed since it was read; nothing was written", what)
}
