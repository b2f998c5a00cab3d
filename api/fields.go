package api

import (
	"bytes"
	"cmp"
	"iter"

	"github.com/ais/ais"
	"github.com/valyala/fasthttp"
)

// s3OnlyPrefixes begin the S3 headers that a REST write would otherwise silently ignore.
var s3OnlyPrefixes = [...]string{"x-amz-acl", "x-amz-grant-", "x-amz-tagging", "x-amz-server-side-encryption", "x-amz-object-lock-",
	"x-amz-copy-source", "x-amz-write-offset", "x-amz-meta-", "x-amz-if-match-", "content-range"}

// checkFields refuses a write that asks for more than REST can do.
func checkFields(h *fasthttp.RequestHeader, query []byte) error {
	var args fasthttp.Args
	args.ParseBytes(query)
	return cmp.Or(checkFieldNames(h.All()), checkFieldNames(args.All()))
}

func checkFieldNames(fields iter.Seq2[[]byte, []byte]) error {
	for name := range fields {
		for _, prefix := range s3OnlyPrefixes {
			if len(name) >= len(prefix) && bytes.EqualFold(name[:len(prefix)], []byte(prefix)) {
				return ais.Errorf(ais.Invalid, "the REST API does not support %s; nothing was changed", name)
			}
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
