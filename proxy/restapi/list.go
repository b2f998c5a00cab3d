package restapi

import (
	"net/http"
	"net/url"
	"strconv"
	"time"
	"unicode/utf8"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
)

// list answers GET /v1/buckets/{bucket}/objects. It writes its JSON by hand: pages are most of what a
// large listing costs.
func (h *Handler) list(ctx *fasthttp.RequestCtx, who *asked, bucket string, query []byte) error {
	httpserver.SetOperation(ctx, "GET /v1/buckets/{bucket}/objects")
	args, err := parseQuery(string(query), "prefix", "delimiter", "after", "limit", "versions", "after_version", "tag", "cached")
	if err != nil {
		return err
	}
	limit, err := readLimit(args.Get("limit"))
	if err != nil {
		return err
	}
	b, err := h.gate.Readable(bucket)
	if err != nil {
		return err
	}
	q := &ais.ListRequest{Bucket: b, Prefix: args.Get("prefix"), Delimiter: args.Get("delimiter"), After: args.Get("after"), Limit: limit}
	if err := readVersions(q, args); err != nil {
		return err
	}
	if q.CopiesOnly, err = readBool(args, "cached"); err != nil {
		return err
	}
	if err := h.readTags(q, args["tag"]); err != nil {
		return err
	}
	who.listing = q
	page, err := who.caller.List(q)
	if err != nil {
		return err
	}
	ctx.Response.Header.SetContentType(contentJSON)
	ctx.Response.SetBodyRaw(appendPage(make([]byte, 0, 64+160*len(page.Entries)), page, q.Versions))
	ctx.SetStatusCode(http.StatusOK)
	return nil
}

// readVersions reads whether all versions are asked for, and behind which.
func readVersions(q *ais.ListRequest, args url.Values) (err error) {
	if q.Versions, err = readBool(args, "versions"); err != nil {
		return err
	}
	after := args.Get("after_version")
	if after == "" {
		return nil
	}
	if !q.Versions || q.After == "" {
		return ais.Errorf(ais.Invalid, "after_version requires versions=true and after")
	}
	v, err := ais.ParseVersionID(after)
	q.AfterVersion = &v
	return err
}

// appendPage appends an ObjectPage.
func appendPage(b []byte, page *ais.ListPage, versions bool) []byte {
	b = append(b, `{"objects":[`...)
	first := true
	for i := range page.Entries {
		e := &page.Entries[i]
		if e.IsPrefix || e.DeleteMarker && !versions {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = appendObject(b, e.Name, e.Size, e.ETag, e.ModifiedUnix, e.Version)
		if versions {
			b = appendStanding(b[:len(b)-1], e)
		}
	}
	b = append(b, `],"prefixes":[`...)
	first = true
	for i := range page.Entries {
		e := &page.Entries[i]
		if !e.IsPrefix {
			continue
		}
		if !first {
			b = append(b, ',')
		}
		first = false
		b = appendString(b, e.Name)
	}
	b = append(b, ']')
	if page.Truncated {
		b = append(b, `,"next":`...)
		b = appendString(b, page.Next)
		if versions {
			b = append(b, `,"next_version":`...)
			b = appendString(b, page.NextVersion.String())
		}
	}
	return append(b, "}\n"...)
}

// appendStanding appends what a list of versions says beside, and ends the Object.
func appendStanding(b []byte, e *ais.ListEntry) []byte {
	if e.Version.IsNull() {
		b = append(b, `,"version":"null"`...)
	}
	if e.Latest {
		b = append(b, `,"latest":true`...)
	}
	if e.DeleteMarker {
		b = append(b, `,"deleted":true`...)
	}
	return append(b, '}')
}

// appendObject appends an Object.
func appendObject(b []byte, name string, size int64, tag ais.ETag, modifiedUnix int64, version ais.VersionID) []byte {
	b = append(b, `{"name":`...)
	b = appendString(b, name)
	b = append(b, `,"size":`...)
	b = strconv.AppendInt(b, size, 10)
	b = append(b, `,"etag":"`...)
	b = tag.AppendTo(b)
	b = append(b, `","modified":"`...)
	b = time.UnixMilli(modifiedUnix).UTC().AppendFormat(b, "2006-01-02T15:04:05.000Z")
	if !version.IsNull() {
		b = append(b, `","version":"`...)
		b = append(b, version.String()...)
	}
	return append(b, `"}`...)
}

// appendString appends a JSON string (RFC 8259 §7) that gives back s byte for byte.
func appendString(b []byte, s string) []byte {
	b = append(b, '"')
	plain := 0
	for i := 0; i < len(s); {
		c := s[i]
		if c >= utf8.RuneSelf {
			r, n := utf8.DecodeRuneInString(s[i:])
			if r == utf8.RuneError && n == 1 { // not UTF-8, which no name is
				b = append(append(b, s[plain:i]...), "\ufffd"...)
				plain = i + 1
			}
			i += n
			continue
		}
		if c < ' ' || c == '"' || c == '\\' {
			const digits = "0123456789abcdef"
			b = append(b, s[plain:i]...)
			b = append(b, '\\', 'u', '0', '0', digits[c>>4], digits[c&15])
			plain = i + 1
		}
		i++
	}
	b = append(b, s[plain:]...)
	return append(b, '"')
}
