package replicate

import (
	"cmp"
	"fmt"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/replicamark"
	"github.com/ais/ais/xact/remote"
)

const (
	metaPrefix       = "X-Amz-Meta-"
	markHeader       = metaPrefix + "Ais-Replica"
	encryptionHeader = "X-Amz-Server-Side-Encryption"
	metadataMax      = 2048 // S3's limit on user metadata

	defaultType = "binary/octet-stream" // what S3 answers for an object without a type
)

func isCopy(o *ais.Object) bool { return replicamark.Of(&o.Attributes).Source != "" }

// object is a local object as it travels.
type object struct {
	*ais.Object
	header  http.Header // its metadata, without a mark
	tags    map[string]string
	mark    replicamark.Mark // without the ETag
	ownCopy bool             // its metadata has a mark of its own bucket
}

func describe(b *ais.Bucket, from *ais.Object) *object {
	a := &from.Attributes
	arrived := replicamark.Of(a)
	o := &object{Object: from, header: http.Header{}, tags: map[string]string{}, ownCopy: arrived.Source == replicamark.SourceOf(b)}
	cacheControl, _ := replicamark.Cut(a.CacheControl)
	for name, value := range map[string]string{"Content-Type": cmp.Or(a.ContentType, defaultType), "Cache-Control": cacheControl,
		"Content-Disposition": a.ContentDisposition, "Content-Encoding": a.ContentEncoding, "Content-Language": a.ContentLanguage,
		"Expires": a.Expires, "X-Amz-Website-Redirect-Location": a.WebsiteRedirect} {
		if value != "" {
			o.header.Set(name, value)
		}
	}
	for _, p := range a.User {
		if p.Name != replicamark.Name {
			o.header.Add(metaPrefix+p.Name, p.Value)
		}
	}
	for _, p := range a.Tags {
		o.tags[p.Name] = p.Value
	}
	o.mark = replicamark.Mark{Source: replicamark.SourceOf(b), Created: from.Created, Size: from.Size, Via: arrived.Onward(b), Key: replicamark.Digest(from.Name),
		Content: replicamark.Digest(fmt.Sprint(a.ETag.String(), " ", from.Size, o.encrypted()), o.header)}
	if b.Paired() { // Created cannot be compared with the stamps of deletions
		o.mark.Created = from.Modified
	}
	return o
}

func (o *object) encrypted() bool { return len(o.Attributes.Encryption) > 0 }

// encoded returns headers whose user metadata is ASCII, in the RFC 2047 words with which the S3 API returns it.
func encoded(h http.Header) http.Header {
	h = h.Clone()
	for name, values := range h {
		if strings.HasPrefix(name, metaPrefix) {
			for i, value := range values {
				values[i] = remote.EncodeMetadata(value)
			}
		}
	}
	return h
}

func metadataSize(h http.Header) (size int) {
	for name, values := range h {
		if strings.HasPrefix(name, metaPrefix) {
			size += len(name) + len(strings.Join(values, ","))
		}
	}
	return size
}

// request returns the headers of an upload that is to get an ETag. If the metadata leaves no room, the mark goes into Cache-Control.
func (o *object) request(etag ais.ETag) http.Header {
	h, m := encoded(o.header), o.mark
	if metadataSize(h) > metadataMax { // the plain UTF-8 is shorter
		h = o.header.Clone()
	}
	m.ETag = etag.String()
	h.Set(markHeader, m.String())
	if metadataSize(h) > metadataMax {
		h.Del(markHeader)
		h.Set("Cache-Control", m.AppendTo(h.Get("Cache-Control")))
	}
	if o.encrypted() {
		h.Set(encryptionHeader, "AES256")
	}
	if len(o.tags) > 0 {
		tags := url.Values{}
		for name, value := range o.tags {
			tags.Set(name, value)
		}
		h.Set("X-Amz-Tagging", strings.ReplaceAll(tags.Encode(), "+", "%20"))
	}
	return h
}

// copied is an object of the destination.
type copied struct {
	size   int64
	etag   string
	header http.Header
	mark   replicamark.Mark
}

// markOf returns the mark among the headers of an object.
func markOf(h http.Header) replicamark.Mark {
	if text := h.Get(markHeader); text != "" {
		return replicamark.Parse(text)
	}
	_, m := replicamark.Cut(h.Get("Cache-Control"))
	return m
}

// isOf reports whether the object is a copy that the replication of a bucket has stored under this key. Clients that
// copy or edit an object often keep its metadata, so the mark must also fit the key and the content.
func (c *copied) isOf(b *ais.Bucket, name string) bool {
	if c.mark.Source != replicamark.SourceOf(b) || c.mark.Key != replicamark.Digest(name) {
		return false
	}
	resized := c.mark.Size >= 0 && c.mark.Size != c.size
	return !resized && !c.rewritten()
}

// rewritten reports whether the ETag shows another upload than that of the mark. Stores differ in the digest of an
// encrypted or multipart object, and some give any upload the suffix -1 or none, but none invents further parts.
func (c *copied) rewritten() bool {
	got, known := ais.ParseETag(c.etag)
	sent, marked := ais.ParseETag(c.mark.ETag)
	switch {
	case !known || !marked:
		return false
	case got.Parts > 1:
		return got.Parts != sent.Parts
	}
	return !c.encrypted() && got.Parts == 0 && sent.Parts == 0 && got.Sum != sent.Sum
}

// encrypted reports whether the store has encrypted the copy, whose ETag then need not be an MD5.
func (c *copied) encrypted() bool { return c.header.Get(encryptionHeader) != "" }

// predates reports whether the copy was stored before an object was written. After a restore of the bucket the stamps
// cannot tell. It compares ages, each by the clock of its own site.
func (c *copied) predates(o *ais.Object) bool {
	const precision = 2 * time.Second
	asked, noDate := http.ParseTime(c.header.Get("Date"))
	stored, noTime := http.ParseTime(c.header.Get("Last-Modified"))
	return noDate == nil && noTime == nil && time.Since(time.UnixMilli(o.ModifiedUnix))+precision < asked.Sub(stored)
}

// matches reports whether a copy has the content and metadata of the object. Tags are compared separately.
func (o *object) matches(c *copied) bool {
	switch {
	case c.size != o.Size:
		return false
	case c.mark.Source == o.mark.Source && c.mark.Content == o.mark.Content && (c.etag == c.mark.ETag || c.encrypted()):
		return true
	case c.etag != o.Attributes.ETag.String() || o.encrypted() && !c.encrypted():
		return false
	}
	// The copy got there in another way: it is the original of a failover, say.
	theirs := ais.Object{Attributes: ais.Attributes{ContentType: c.header.Get("Content-Type"), CacheControl: c.header.Get("Cache-Control"),
		ContentDisposition: c.header.Get("Content-Disposition"), ContentEncoding: c.header.Get("Content-Encoding"),
		ContentLanguage: c.header.Get("Content-Language"), Expires: c.header.Get("Expires"), WebsiteRedirect: c.header.Get("X-Amz-Website-Redirect-Location")}}
	for name, values := range c.header {
		if user, ok := strings.CutPrefix(name, metaPrefix); ok {
			theirs.Attributes.User = append(theirs.Attributes.User, ais.Pair{Name: strings.ToLower(user), Value: strings.Join(values, ",")})
		}
	}
	return replicamark.Digest(encoded(describe(&ais.Bucket{}, &theirs).header)) == replicamark.Digest(encoded(o.header))
}
