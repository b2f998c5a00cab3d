package s3

import (
	"archive/tar"
	"cmp"
	"context"
	"fmt"
	"hash/crc32"
	"io"
	"path"
	"slices"
	"strings"
	"sync"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/s3/internal/tarspool"
)

// The headers of MinIO's bulk upload.
const (
	headerUnpack          = "X-Amz-Meta-Snowball-Auto-Extract"
	headerUnpackPrefix    = "X-Amz-Meta-Minio-Snowball-Prefix"
	headerUnpackNoFolders = "X-Amz-Meta-Minio-Snowball-Ignore-Dirs"
)

// bulkWriters is how many members of one bulk upload are stored at once.
const bulkWriters = 16

// bulkUpload is a PutObject of a tar file whose members become objects. Each member is a request of its own, with the
// upload's identity. None is stored until all are authorized and the body has matched its signature and digests.
type bulkUpload struct {
	r *request
}

func (u bulkUpload) serve() error {
	r := u.r
	if err := u.checkRequest(); err != nil {
		return err
	}
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	r.body.begin(r, want, ais.ChecksumNone)
	if earlier := r.h.bulk.find(u.id()); earlier != nil {
		err = u.await(earlier)
	} else {
		err = u.unpack()
	}
	if err != nil {
		return err
	}
	r.setETag(ais.ETag{Sum: r.body.etag})
	return nil
}

func (u bulkUpload) unpack() error {
	r := u.r
	file, err := r.h.config.TemporaryFile()
	if err != nil {
		return err
	}
	defer func() { _ = file.Close() }() // its content is no longer needed
	spool, err := tarspool.Fill(file, &r.body, u.authorize)
	if err != nil {
		return err
	}
	if err := r.body.finish(); err != nil {
		return err
	}
	return r.h.bulk.run(u.id(), r.body.etag, func() error { return u.storeAll(spool) })
}

func (u bulkUpload) checkRequest() error {
	r := u.r
	// Whoever signs a link means one key. A Version 2 signature does not cover the query.
	signed := r.identity.Kind == auth.Header && equalFold(r.ctx.Request.Header.Peek(headerUnpack), "true")
	if !signed {
		return findExtension(inHeader, []byte(headerUnpack)).refusal()
	}
	if c := r.readCondition(objectConditions); !c.IsZero() {
		return failWith(codeNotImplemented, "A bulk upload cannot have a condition.")
	}
	return nil
}

func (u bulkUpload) authorize(h *tar.Header) error {
	m := u.newMember(h)
	if m == nil {
		return nil
	}
	defer m.release()
	m.r.caller.Begin(m.r.ctx, m.r.identity, m.r, m.r.now()) // the audit log names each member once
	err := m.describe(h)
	if err == nil {
		err = m.r.caller.AllowNewAnywhere(m.r.bucket, m.r.address.key, &m.attributes)
	}
	return m.named(err)
}

// storeAll stops at the first failure. Members with the same key go to the same writer, so the last one wins.
func (u bulkUpload) storeAll(spool *tarspool.Spool) error {
	failed, fail := context.WithCancelCause(u.r.context())
	defer fail(nil)
	var queues [bulkWriters]chan *bulkMember
	var writers sync.WaitGroup
	for i := range queues {
		queues[i] = make(chan *bulkMember, 4)
		writers.Go(func() {
			for m := range queues[i] {
				if failed.Err() == nil {
					if err := m.store(); err != nil {
						fail(m.named(err))
					}
				}
				m.release()
			}
		})
	}
	err := spool.Walk(func(h *tar.Header, content io.Reader) error {
		m := u.newMember(h)
		if m == nil {
			return nil
		}
		if err := m.prepare(h, content); err != nil {
			defer m.release()
			return m.named(err)
		}
		queues[crc32.ChecksumIEEE([]byte(m.r.address.key))%bulkWriters] <- m
		return context.Cause(failed)
	})
	for _, queue := range queues {
		close(queue)
	}
	writers.Wait()
	return cmp.Or(err, context.Cause(failed))
}

// newMember returns nil for a directory that gets no object. The caller releases the member.
func (u bulkUpload) newMember(h *tar.Header) *bulkMember {
	key := strings.TrimLeft(path.Clean(h.Name), "/")
	key = strings.Clone(key) // a name can be part of a megabyte of PAX records
	if h.Typeflag == tar.TypeDir {
		if key == "." || key == "" || u.r.asksFor(headerUnpackNoFolders) {
			return nil
		}
		key += "/"
	}
	if prefix := strings.Trim(u.r.header(headerUnpackPrefix), "/"); prefix != "" {
		key = prefix + "/" + key
	}
	r := u.r.h.requests.Get().(*request)
	r.ctx = u.r.ctx
	r.op = u.r.op
	r.identity = u.r.identity
	r.bucket = u.r.bucket
	r.address = address{bucket: u.r.address.bucket, key: key}
	r.fields = new(fasthttp.RequestHeader)
	r.fields.SetNoDefaultContentType(true)
	for name, value := range u.r.fields.All() {
		if strings.HasPrefix(string(name), "X-Amz-") && findExtension(inHeader, name) == nil { // content headers describe the tar file
			r.fields.AddBytesKV(name, value)
		}
	}
	r.caller.Reset(r.context(), r.identity, r, r.now())
	return &bulkMember{r: r}
}

// bulkMember is one object of a bulk upload. Only store, named and release may run beside other members.
type bulkMember struct {
	r          *request
	attributes ais.Attributes
	encryption *objectKey
	store      func() error // set by prepare
}

// memberHeaders are the headers that a member may have of its own, besides user metadata.
var memberHeaders = [...]string{headerContentType, headerCacheControl, headerContentDisp, headerContentEncoding, headerContentLanguage,
	headerExpires, headerStorageClass, headerTagging}

// describe sets the attributes. minio-go puts a member's own headers into its PAX records.
func (m *bulkMember) describe(h *tar.Header) (err error) {
	if err := checkKey(m.r.address.key); err != nil {
		return err
	}
	for record, value := range h.PAXRecords {
		if !strings.HasPrefix(record, "minio.") {
			continue
		}
		name := canonical([]byte(strings.TrimPrefix(record, "minio.metadata.")))
		_, user := cutPrefixFold(name, headerMetaPrefix)
		if !user && !slices.Contains(memberHeaders[:], string(name)) {
			return notImplemented("tar record", record)
		}
		if !headerText(name, []byte(value)) {
			return failArgument("This tar record cannot be a header.", record, "")
		}
		m.r.fields.SetCanonical(name, []byte(value))
	}
	if len(m.r.fields.Header()) > headersMax {
		return fail(codeRequestHeadersTooLarge)
	}
	m.attributes, err = m.r.readAttributes()
	return err
}

func (m *bulkMember) prepare(h *tar.Header, content io.Reader) (err error) {
	if err := m.describe(h); err != nil {
		return err
	}
	if m.encryption, err = m.r.beginEncryption(false); err != nil {
		return err
	}
	m.r.body.beginCopy(content, ais.ChecksumCRC64NVME, false)
	m.store, err = m.r.caller.PreparePut(m.r.newPut(h.Size, &m.attributes, m.encryption), &m.attributes)
	return err
}

// named adds the member's key to an error, which may be nil.
func (m *bulkMember) named(err error) error {
	if err == nil {
		return nil
	}
	f := *failureOf(err)
	f.message = fmt.Sprintf("Member %.200q: %s", m.r.address.key, cmp.Or(f.message, answers[f.code].message))
	return &f
}

func (m *bulkMember) release() {
	m.encryption.end()
	m.r.release()
	m.r.h.requests.Put(m.r)
}
