package restapi

import (
	"slices"
	"strings"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/restwire"
)

const (
	// userMetadataMax is the limit of user metadata in bytes, names and values together: what S3
	// clients can read too.
	userMetadataMax = 2 << 10
)

// readAttributes takes the attributes of a new object from the headers of the request.
func (r *objectRequest) readAttributes() (ais.Attributes, error) {
	a := ais.Attributes{}
	header := &r.ctx.Request.Header
	for _, h := range restwire.KeptHeaders {
		*h.Of(&a) = string(joined(header, h.Name))
	}
	if r.who.payload.Chunked() { // the framing is not part of the object
		var rest []string
		for coding := range strings.SplitSeq(a.ContentEncoding, ",") {
			if coding = strings.TrimSpace(coding); coding != "aws-chunked" && coding != "" {
				rest = append(rest, coding)
			}
		}
		a.ContentEncoding = strings.Join(rest, ",")
	}
	size := 0
	for name, value := range header.All() {
		rest, ok := strings.CutPrefix(string(name), restwire.MetadataPrefix)
		if !ok || rest == "" {
			continue
		}
		if !utf8.Valid(value) {
			return a, ais.Errorf(ais.Invalid, "%s: the value is not valid UTF-8", name)
		}
		if i := slices.IndexFunc(a.User, func(p ais.Pair) bool { return strings.EqualFold(p.Name, rest) }); i >= 0 {
			a.User[i].Value += "," + string(value)
		} else {
			a.User = append(a.User, ais.Pair{Name: strings.ToLower(rest), Value: string(value)})
		}
		size += len(rest) + len(value)
	}
	if size > userMetadataMax {
		return a, ais.Errorf(ais.Invalid, "user metadata of %d bytes: at most %d", size, userMetadataMax)
	}
	return a, nil
}
