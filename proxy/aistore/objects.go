package aistore

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

// serveObject serves /v1/objects/BUCKET/KEY. The gateway has brought the request to a node that has the key.
func (r *request) serveObject(path string) error {
	var serve func(gate.Resource) error
	var parameters []string
	switch method := string(r.ctx.Method()); {
	case method == http.MethodGet:
		r.name("get")
		serve, parameters = r.getObject, []string{"archpath", "archregx", "archmode", "latest-ver"}
	case method == http.MethodHead:
		r.name("head")
		serve, parameters = r.headObject, []string{"archpath", "latest-ver", "props"}
	case method == http.MethodPut && r.query.Get("append_type") != "":
		r.name("append")
		serve, parameters = r.appendToObject, []string{"append_type", "append_handle", parameterUpload, parameterPart}
	case method == http.MethodPut && r.query.Has(parameterObjectTo):
		r.name("copy")
		serve, parameters = r.copyObject, []string{parameterObjectTo, "latest-ver", "synchronize"}
	case method == http.MethodPut && r.isAboutPart():
		r.name("put-part")
		serve, parameters = r.putPart, []string{parameterUpload, parameterPart}
	case method == http.MethodPost, method == http.MethodDelete && r.query.Has(parameterUpload):
		serve, parameters = r.serveUpload, []string{parameterUpload}
	case method == http.MethodPatch:
		r.name("set-props")
		serve, parameters = r.setMetadata, []string{"set-new-custom"}
	case method == http.MethodPut:
		r.name("put")
		serve = r.putObject
	case method == http.MethodDelete:
		r.name("delete")
		serve = r.deleteObject
	default:
		return unsupported("the %.16s requests for objects", method)
	}
	if err := cmp.Or(r.acceptParameters(parameters...), r.refuseConditions()); err != nil {
		return err
	}
	bucket, escaped, _ := strings.Cut(path, "/")
	b, err := r.readable(r.query.Get("provider"), bucket)
	if err != nil {
		return err
	}
	key, err := url.PathUnescape(escaped)
	if err != nil {
		return ais.NounErrorf(ais.Invalid, ais.NounName, "malformed key: %w", err)
	}
	if err := ais.CheckName(key); err != nil {
		return err
	}
	r.subject += "/" + key
	latest, err := r.flag("latest-ver")
	if err != nil {
		return err
	}
	return serve(gate.Resource{Bucket: b, Key: key, Latest: latest})
}

// refuseConditions refuses the headers that would limit a write in S3 or REST, and that this protocol does not have.
func (r *request) refuseConditions() error {
	for _, name := range [...]string{"If-Match", "If-None-Match", "If-Unmodified-Since", "Content-Range"} {
		if !r.ctx.IsGet() && !r.ctx.IsHead() && len(r.ctx.Request.Header.Peek(name)) > 0 {
			return unsupported("the header %s in a write", name)
		}
	}
	return nil
}

// open returns the decrypted content of an object, or of its member if name is not empty.
func (r *request) open(on gate.Resource, name string) (ais.ObjectReader, error) {
	if name != "" {
		return r.Members.Open(r.context(), r.caller, on, name)
	}
	stored, err := r.caller.Open(gate.GetObject, on)
	if err != nil {
		return nil, err
	}
	return r.Members.Extract(r.context(), stored, "")
}

// stat is open without the content.
func (r *request) stat(on gate.Resource, name string) (*ais.Object, error) {
	if name == "" {
		return r.caller.Stat(gate.GetObject, on)
	}
	content, err := r.open(on, name)
	if err != nil {
		return nil, err
	}
	o := *content.Object()
	return &o, content.Close()
}

func (r *request) getObject(on gate.Resource) error {
	if r.query.Get("archregx") != "" {
		return r.getMembers(on)
	}
	name := r.query.Get("archpath")
	content, err := r.open(on, name)
	if err != nil {
		return err
	}
	o := content.Object()
	offset, size, err := r.selectRange(o.Size)
	if err != nil {
		_ = content.Close() // nothing was read
		return err
	}
	r.describe(on, o, name == "" && size == o.Size)
	httpserver.SendObject(r.ctx, content, offset, size)
	return nil
}

// selectRange applies the header Range.
func (r *request) selectRange(total int64) (offset, size int64, err error) {
	text := r.ctx.Request.Header.Peek("Range")
	if len(text) == 0 {
		return 0, total, nil
	}
	first, last, err := fasthttp.ParseByteRange(text, int(total))
	if err != nil || last < first {
		return 0, 0, ais.NounErrorf(ais.Invalid, nounRange, "range %.64q: want one range within the %d bytes", text, total)
	}
	r.ctx.SetStatusCode(http.StatusPartialContent)
	r.ctx.Response.Header.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", first, last, total))
	return int64(first), int64(last - first + 1), nil
}

func (r *request) headObject(on gate.Resource) error {
	if err := r.caller.BeforeHead(on); err != nil {
		return err
	}
	name := r.query.Get("archpath")
	o, err := r.stat(on, name)
	if err != nil {
		return err
	}
	r.describe(on, o, name == "")
	if on.Bucket.Cached() {
		present, err := r.hasCopy(on)
		if err != nil {
			return err
		}
		r.ctx.Response.Header.Set("Ais-Present", strconv.FormatBool(present))
	}
	r.ctx.Response.Header.SetContentLength(int(o.Size))
	if r.query.Get("props") == "" {
		return nil
	}
	return r.applyProperties(on, o, strings.Split(r.query.Get("props"), ","))
}

// applyProperties adjusts the headers that AIStore sends only if a HEAD with props names them.
func (r *request) applyProperties(on gate.Resource, o *ais.Object, names []string) error {
	header := &r.ctx.Response.Header
	for _, name := range [...]string{"etag", "last-modified"} {
		if !slices.Contains(names, name) {
			header.Del(http.CanonicalHeaderKey(name))
		}
	}
	if !slices.Contains(names, "chunked") || o.PartCount == 0 || on.Bucket.Cached() || r.query.Get("archpath") != "" {
		return nil
	}
	stored, err := r.caller.Open(gate.GetObject, on)
	if err != nil {
		return err
	}
	count, largest := stored.Object().PartCount, int64(0)
	for n := 1; n <= count; n++ {
		_, size, _ := stored.Part(n)
		largest = max(largest, size)
	}
	header.Set("Ais-Chunks-Count", strconv.Itoa(count))
	header.Set("Ais-Chunks-Max-Chunk-Size", strconv.FormatInt(largest, 10))
	return stored.Close()
}

// describe sets the headers of a read. whole says that the reply is about all of the object's bytes.
func (r *request) describe(on gate.Resource, o *ais.Object, whole bool) {
	header, modified := &r.ctx.Response.Header, time.UnixMilli(o.ModifiedUnix)
	header.SetContentType("application/octet-stream")
	header.Set("Accept-Ranges", "bytes")
	header.Set("Etag", `"`+o.Attributes.ETag.String()+`"`)
	header.SetLastModified(modified)
	header.Set("Ais-Atime", strconv.FormatInt(modified.UnixNano(), 10)) // reads record no time
	header.Set("Ais-Present", "true")
	header.Set("Ais-Bucket-Name", on.Bucket.RequestName())
	header.Set("Ais-Bucket-Provider", cmp.Or(r.query.Get("provider"), providerOwn))
	if !strings.ContainsFunc(on.Key, unicode.IsControl) {
		header.Set("Ais-Name", on.Key)
	}
	if !o.Version.IsNull() {
		header.Set("Ais-Version", o.Version.String())
	}
	for _, p := range o.Attributes.User {
		header.Add(headerMetadata, p.Name+"="+p.Value)
	}
	// Only such an ETag is certain to be the MD5 of the content.
	if a := &o.Attributes; whole && a.ETag.Parts == 0 && len(a.Encryption) == 0 {
		header.Set(headerChecksumType, "md5")
		header.Set(headerChecksum, hex.EncodeToString(a.ETag.Sum[:]))
	} else {
		header.Set(headerChecksumType, "none")
	}
}

func (r *request) deleteObject(on gate.Resource) error {
	if httpserver.RequestBody(r.ctx).Size() != 0 {
		return unsupported("the actions on objects")
	}
	_, err := r.caller.Delete(&ais.DeleteRequest{Bucket: on.Bucket, Name: on.Key})
	return err
}
