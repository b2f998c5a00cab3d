package restapi

import (
	"bufio"
	"cmp"
	"errors"
	"io"
	"mime"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
	"github.com/ais/ais/proxy/restapi/internal/folderzip"
)

const zipPattern = "/v1/buckets/{bucket}/zip"

// zipSize is the reply to a dry run.
type zipSize struct {
	Objects int   `json:"objects"`
	Bytes   int64 `json:"bytes"`
	Escaped int   `json:"escaped,omitempty"` // the objects whose names are percent-encoded in the file
}

// serveZip answers with the objects below a prefix as a zip file.
func (h *Handler) serveZip(who *asked, bucket string, query []byte) error {
	ctx := who.ctx
	httpserver.SetOperation(ctx, "GET "+zipPattern)
	args, err := parseQuery(string(query), "prefix", "dry_run")
	if err != nil {
		return err
	}
	dry, err := readBool(args, "dry_run")
	if err != nil {
		return err
	}
	folder := &zipFolder{handler: h, who: who, prefix: args.Get("prefix")}
	if folder.bucket, err = h.gate.Readable(bucket); err != nil {
		return err
	}
	archive, err := folderzip.New(folder.prefix, folder)
	if err != nil {
		return err
	}
	ctx.Response.Header.Set("Cache-Control", "no-store")
	if dry {
		objects, bytes := archive.Size()
		ctx.Response.Header.SetContentType(contentJSON)
		ctx.Response.SetBodyRaw(mustJSON(zipSize{objects, bytes, archive.Escaped()}))
		return nil
	}
	name := strings.TrimSuffix(folder.prefix, "/")
	name = cmp.Or(name[strings.LastIndexByte(name, '/')+1:], bucket) + ".zip"
	ctx.Response.Header.SetContentType("application/zip")
	ctx.Response.Header.Set("Content-Disposition", mime.FormatMediaType("attachment", map[string]string{"filename": name}))
	base, request := httpserver.Context(ctx), string(httpserver.RequestID(ctx))
	who.caller.Reset(base, who.identity, who.caller.Record(), httpserver.Began(ctx)) // the stream outlasts the handler
	ctx.Response.SetBodyStream(pushedBody(func(w io.Writer) error {
		err := archive.Write(base, w)
		if _, ours := errors.AsType[*ais.Error](err); ours { // not a client that went away
			h.config.Log.Warn("zip download failed", "request", request, "bucket", bucket, "error", err)
		}
		return err
	}), -1)
	return nil
}

// zipFolder implements folderzip.Source.
type zipFolder struct {
	handler *Handler
	who     *asked
	bucket  *ais.Bucket
	prefix  string
}

// List implements folderzip.Source.
func (f *zipFolder) List(after string) (*ais.ListPage, error) {
	f.who.listing = &ais.ListRequest{Bucket: f.bucket, Prefix: f.prefix, After: after, Limit: ais.ListLimitMax}
	defer func() { f.who.listing = nil }()
	return f.who.caller.List(f.who.listing)
}

// Check implements folderzip.Source. It reads only the entries of objects that may be archived.
func (f *zipFolder) Check(e *ais.ListEntry) error {
	on := gate.Resource{Bucket: f.bucket, Key: e.Name, Remote: true}
	if e.StorageClass != "GLACIER" && e.StorageClass != "DEEP_ARCHIVE" {
		return f.who.caller.Allow(gate.GetObject, on)
	}
	o, err := f.who.caller.Stat(gate.GetObject, on)
	if err != nil {
		return err
	}
	return o.CheckContent()
}

// Open implements folderzip.Source. A download can take hours, so it uses the current credentials and policies.
func (f *zipFolder) Open(key string) (ais.ObjectReader, error) {
	if err := f.who.caller.Renew(time.Now()); err != nil {
		return nil, err
	}
	b, err := f.handler.gate.Reload(f.bucket)
	if err != nil {
		return nil, err
	}
	stored, err := f.who.caller.Open(gate.GetObject, gate.Resource{Bucket: b, Key: key, Remote: true})
	if err != nil {
		return nil, err
	}
	plain := stored
	if err = stored.Object().CheckContent(); err == nil && len(stored.Object().Attributes.Encryption) > 0 {
		plain, err = f.handler.config.Encryption.Decrypt(stored)
	}
	if err != nil {
		_ = stored.Close() // the error that counts is err
		return nil, err
	}
	return plain, nil
}

// pushedBody is a chunked reply that a function writes. After an error the connection is cut without the last chunk.
type pushedBody func(io.Writer) error

var _ fasthttp.BodyWriterTo = pushedBody(nil)

// Read is not used: fasthttp prefers WriteTo.
func (pushedBody) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo.
func (pushedBody) SupportsBodyWriteTo() bool { return true }

// WriteTo implements io.WriterTo. fasthttp ignores the count of a chunked reply.
func (write pushedBody) WriteTo(w io.Writer) (int64, error) {
	chunks := bufio.NewWriterSize(w, 64<<10)
	err := write(chunks)
	return 0, errors.Join(err, chunks.Flush())
}
