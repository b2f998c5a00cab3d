package aistore

import (
	"bufio"
	"bytes"
	"cmp"
	"compress/gzip"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/batch"
)

// batchMessage is the body of a batch request.
type batchMessage struct {
	Entries      batchEntries `json:"in"`
	Format       string       `json:"mime"`
	AllowMissing bool         `json:"coer"`
	KeysOnly     bool         `json:"onob"`
	Stream       bool         `json:"strm"`
}

// batchEntry is an entry of a request, and with the last two fields its description in the reply.
type batchEntry struct {
	Key      string `json:"objname"`
	Bucket   string `json:"bucket"`
	Provider string `json:"provider"`
	Member   string `json:"archpath,omitempty"`
	Opaque   string `json:"opaque,omitempty"` // the client's own
	FullName string `json:"uname,omitempty"`
	Start    int64  `json:"start,omitempty"`
	Length   int64  `json:"length,omitempty"` // -1 reads to the end

	Size  int64  `json:"size"`
	Error string `json:"err_msg,omitempty"`
}

type batchEntries []batchEntry

// UnmarshalJSON refuses too many entries before it allocates them.
func (e *batchEntries) UnmarshalJSON(text []byte) error {
	var counted []struct{}
	if bytes.Count(text, []byte(",")) >= batch.EntriesMax && json.Unmarshal(text, &counted) != nil || len(counted) > batch.EntriesMax {
		return fmt.Errorf("want a list of at most %d entries", batch.EntriesMax)
	}
	return json.Unmarshal(text, (*[]batchEntry)(e))
}

// serveBatch serves ml/moss[/BUCKET]. The bucket is the default of the entries.
func (r *request) serveBatch(bucket string) error {
	r.name("batch")
	var m batchMessage
	if err := cmp.Or(r.acceptParameters("coloc"), r.readMessage(&m, batchBytesMax)); err != nil { // coloc is a hint
		return err
	}
	compressed := false
	switch strings.TrimPrefix(m.Format, ".") {
	case "", "tar":
	case "tgz", "tar.gz":
		compressed = true
	default:
		return unsupported("the batch format %.32q", m.Format)
	}
	b, err := r.startBatch(&m, bucket)
	if err != nil {
		return err
	}
	a := &archive{Batch: b, compressed: compressed}
	if !m.Stream {
		return r.sendDescribed(a, m.Entries)
	}
	r.stream(a)
	return nil
}

func (r *request) stream(a *archive) {
	log, id := r.Log, string(httpserver.RequestID(r.ctx))
	a.failed = func(err error) { log.Warn("batch failed", "request", id, "error", err) }
	r.ctx.SetContentType(a.contentType())
	r.ctx.Response.SetBodyStream(a, -1)
}

// startBatch completes the entries of m, and starts to read them.
func (r *request) startBatch(m *batchMessage, bucket string) (*batch.Batch, error) {
	entries := make([]batch.Entry, len(m.Entries))
	for i := range m.Entries {
		e := &m.Entries[i]
		if e.FullName != "" {
			return nil, unsupported("the field uname")
		}
		if e.Bucket == "" {
			e.Bucket, e.Provider = bucket, cmp.Or(e.Provider, r.query.Get("provider"))
		}
		if e.Bucket == "" {
			return nil, ais.Errorf(ais.Invalid, "entry %d names no bucket", i)
		}
		if e.Provider = cmp.Or(e.Provider, providerOwn); i == 0 || e.Bucket != m.Entries[i-1].Bucket || e.Provider != m.Entries[i-1].Provider {
			if _, err := r.readable(e.Provider, e.Bucket); err != nil {
				return nil, err
			}
		}
		if e.Length == -1 {
			e.Length = 0
		}
		entries[i] = batch.Entry{Bucket: e.Bucket, Key: e.Key, Member: e.Member, Offset: e.Start, Length: e.Length}
	}
	options := batch.Options{AllowMissing: m.AllowMissing}
	if m.KeysOnly {
		options.Name = func(i int, missing bool) string {
			name := entries[i].Name()[len(entries[i].Bucket)+1:]
			if missing {
				return batch.MissingPrefix + name
			}
			return name
		}
	}
	b, err := r.Batches.Start(r.context(), r.caller, entries, options)
	r.blame(m.Entries, err)
	return b, err
}

// blame makes the entry that has caused err the subject of the error.
func (r *request) blame(entries []batchEntry, err error) {
	r.subject = ""
	if failed, ok := errors.AsType[*batch.EntryError](err); ok {
		e := &entries[failed.Entry]
		r.subject = bucketURL(e.Provider, e.Bucket) + "/" + auditlog.Clip(e.Key, ais.NameMax)
	}
}

// sendDescribed sends the parts "metadata" and "archive". The first needs the results of all entries, so the second waits
// in a temporary file.
func (r *request) sendDescribed(a *archive, entries []batchEntry) error {
	defer func() { _ = a.Close() }() // it was only read
	file, err := r.Scratch.create()
	if err != nil {
		return err
	}
	if _, err := a.WriteTo(file); err != nil {
		r.blame(entries, err)
		_ = file.Close() // the error that counts is err
		return err
	}
	for i, result := range a.Results() {
		e := &entries[i]
		if e.Size, e.Error, e.Start, e.Length = result.Size, "", 0, 0; result.Missing {
			e.Error = strings.TrimSuffix(bucketURL(e.Provider, e.Bucket)+"/"+e.Key+"/"+e.Member, "/") + " does not exist"
		}
	}
	const part = "--%s\r\nContent-Disposition: form-data; name=%q\r\nContent-Type: %s\r\n\r\n"
	boundary := rand.Text()
	head := fmt.Appendf(nil, part+"%s\r\n", boundary, "metadata", "application/json", mustJSON(map[string]any{"uuid": string(httpserver.RequestID(r.ctx)), "out": entries}))
	head = fmt.Appendf(head, part, boundary, "archive", a.contentType())
	tail := "\r\n--" + boundary + "--\r\n"
	r.ctx.SetContentType("multipart/mixed; boundary=" + boundary)
	r.ctx.Response.SetBodyStream(struct {
		io.Reader
		io.Closer
	}{io.MultiReader(bytes.NewReader(head), file.content(), strings.NewReader(tail)), file}, len(head)+int(file.size)+len(tail))
	return nil
}

// archive is a batch as the body of a reply. After an error, fasthttp cuts the connection without the last chunk.
type archive struct {
	*batch.Batch
	compressed bool
	failed     func(error) // may be nil
}

func (a *archive) contentType() string {
	if a.compressed {
		return "application/gzip"
	}
	return "application/x-tar"
}

// Read is not used: fasthttp prefers WriteTo.
func (*archive) Read([]byte) (int, error) { return 0, errors.ErrUnsupported }

// SupportsBodyWriteTo implements fasthttp.BodyWriterTo.
func (*archive) SupportsBodyWriteTo() bool { return true }

// WriteTo returns the number of bytes before compression.
func (a *archive) WriteTo(w io.Writer) (n int64, err error) {
	if a.compressed {
		n, err = a.compressTo(w)
	} else {
		n, err = a.Batch.WriteTo(w)
	}
	if _, ours := errors.AsType[*batch.EntryError](err); ours && a.failed != nil { // not a client that went away
		a.failed(err)
	}
	return n, err
}

func (a *archive) compressTo(w io.Writer) (int64, error) {
	chunks := bufio.NewWriterSize(w, 64<<10)
	z, _ := gzip.NewWriterLevel(chunks, gzip.BestSpeed) // the level is valid
	n, err := a.Batch.WriteTo(z)
	end := z.Close
	if err != nil {
		end = z.Flush // the client must get the truncated file that ends a failed batch
	}
	return n, cmp.Or(err, end(), chunks.Flush())
}
