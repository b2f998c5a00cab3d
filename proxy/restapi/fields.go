package restapi

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"iter"
	"net/http"
	"slices"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
)

// A REST write is carried out with all its fields or refused. These checks find the fields that no handler would read.

// signatureFields are the x-amz- fields, without that prefix, that authenticate a request, frame its body or describe
// its client. All others ask for a feature of S3.
var signatureFields = [...]string{"algorithm", "credential", "date", "expires", "signature", "signedheaders", "security-token",
	"content-sha256", "decoded-content-length", "user-agent", "cf-id"}

// checkFields refuses a write that asks for more than REST can do.
func checkFields(h *fasthttp.RequestHeader, query []byte) error {
	var args fasthttp.Args
	args.ParseBytes(query)
	return cmp.Or(checkFieldNames(h.All()), checkFieldNames(args.All()))
}

func checkFieldNames(fields iter.Seq2[[]byte, []byte]) error {
	const prefix = "x-amz-"
	for name := range fields {
		amz := len(name) >= len(prefix) && bytes.EqualFold(name[:len(prefix)], []byte(prefix))
		if amz && slices.ContainsFunc(signatureFields[:], func(f string) bool { return bytes.EqualFold(name[len(prefix):], []byte(f)) }) {
			continue
		}
		if amz || bytes.EqualFold(name, []byte("Content-Range")) {
			return unsupported(string(name))
		}
	}
	return nil
}

func unsupported(field string) error {
	return ais.Errorf(ais.Invalid, "the REST API does not support %.80s in this request; nothing was changed", field)
}

// checkControlFields is checkFields for the routes that are not about one object. route.serve decides on If-Match.
func checkControlFields(h *fasthttp.RequestHeader, query []byte) error {
	if h.IsGet() || h.IsHead() {
		return nil
	}
	for _, name := range [...]string{"If-None-Match", "If-Unmodified-Since"} {
		if len(h.Peek(name)) > 0 {
			return unsupported(name)
		}
	}
	return checkFields(h, query)
}

// checkNoBody refuses any body but an empty JSON object.
func checkNoBody(r *http.Request) error {
	if r.ContentLength == 0 {
		return nil
	}
	return readBody(r, new(struct{}))
}

// checkRepeated refuses a JSON object that has a field twice, of which a decoder would keep only the last. Like
// encoding/json it ignores case. document must be valid JSON.
func checkRepeated(document []byte) error {
	d := json.NewDecoder(bytes.NewReader(document))
	if open, _ := d.Token(); open != json.Delim('{') {
		return nil
	}
	seen := map[string]bool{}
	for d.More() {
		token, _ := d.Token()
		name, _ := token.(string)
		if seen[strings.ToLower(name)] {
			return fmt.Errorf("the field %.80q appears twice", name)
		}
		seen[strings.ToLower(name)] = true
		if err := d.Decode(new(json.RawMessage)); err != nil {
			return err
		}
	}
	return nil
}

// joined returns a header's value, with several lines separated by commas.
func joined(h *fasthttp.RequestHeader, name string) []byte {
	lines := h.PeekAll(name)
	if len(lines) == 1 {
		return lines[0]
	}
	return bytes.Join(lines, []byte(","))
}
