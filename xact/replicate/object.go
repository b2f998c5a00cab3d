package replicate

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

const (
	metaPrefix       = "X-Amz-Meta-"
	markName         = "ais-replica"
	markHeader       = metaPrefix + "Ais-Replica"
	encryptionHeader = "X-Amz-Server-Side-Encryption"
	metadataMax      = 2048 // S3's limit on user metadata

	defaultType = "binary/octet-stream" // what S3 answers for an object without a type
)

// mark is the user metadata that tells what a copy was made of. Its text is the fields, joined by dots.
type mark struct {
	source  string    // identifies the bucket
	created ais.Stamp // of the version, in hexadecimal
	content string    // digest of its ETag, size and headers
	tags    string    // digest of its tags when it was sent
	etag    string    // that the upload has at a store that follows S3
	key     string    // digest of its key
}

func (m mark) String() string {
	return fmt.Sprintf("%s.%x.%s.%s.%s.%s", m.source, m.created[:], m.content, m.tags, m.etag, m.key)
}

// parseMark returns the zero mark for any other text.
func parseMark(text string) mark {
	f := strings.Split(text, ".")
	if len(f) != 6 {
		return mark{}
	}
	created, err := hex.DecodeString(f[1])
	if err != nil || len(created) != len(ais.Stamp{}) {
		return mark{}
	}
	return mark{f[0], ais.Stamp(created), f[2], f[3], f[4], f[5]}
}

func isCopy(o *ais.Object) bool {
	return slices.ContainsFunc(o.Attributes.User, func(p ais.Pair) bool { return p.Name == markName && parseMark(p.Value).source != "" })
}

// digest hashes values. fmt prints maps in the order of their keys.
func digest(values ...any) string {
	sum := sha256.Sum256(fmt.Appendf(nil, "%q", values))
	return hex.EncodeToString(sum[:8])
}

func sourceOf(b *ais.Bucket) string { return digest(fmt.Sprint(uint64(b.ID), b.CreatedUnix)) }

// object is a local object as it travels.
type object struct {
	*ais.Object
	header  http.Header // its metadata, without a mark
	tags    map[string]string
	mark    mark // without the ETag
	ownCopy bool // its metadata has a mark of its own bucket
}

func describe(b *ais.Bucket, from *ais.Object) *object {
	a := &from.Attributes
	o := &object{Object: from, header: http.Header{}, tags: map[string]string{}}
	for name, value := range map[string]string{"Content-Type": cmp.Or(a.ContentType, defaultType), "Cache-Control": a.CacheControl,
		"Content-Disposition": a.ContentDisposition, "Content-Encoding": a.ContentEncoding, "Content-Language": a.ContentLanguage,
		"Expires": a.Expires, "X-Amz-Website-Redirect-Location": a.WebsiteRedirect} {
		if value != "" {
			o.header.Set(name, value)
		}
	}
	for _, p := range a.User {
		if p.Name == markName {
			o.ownCopy = parseMark(p.Value).source == sourceOf(b)
		} else {
			o.header.Add(metaPrefix+p.Name, p.Value)
		}
	}
	for _, p := range a.Tags {
		o.tags[p.Name] = p.Value
	}
	o.mark = mark{source: sourceOf(b), created: from.Created, tags: digest(o.tags), key: digest(from.Name),
		content: digest(fmt.Sprint(a.ETag.String(), " ", from.Size, o.encrypted()), o.header)}
	if b.Paired() { // Created cannot be compared with the stamps of deletions
		o.mark.created = from.Modified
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

// request returns the headers of an upload that is to get an ETag. Metadata that leaves no room goes without a mark.
func (o *object) request(etag ais.ETag) http.Header {
	h, m := encoded(o.header), o.mark
	if metadataSize(h) > metadataMax { // the plain UTF-8 is shorter
		h = o.header.Clone()
	}
	m.etag = etag.String()
	h.Set(markHeader, m.String())
	if metadataSize(h) > metadataMax {
		h.Del(markHeader)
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
	mark   mark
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
	case c.mark.source == o.mark.source && c.mark.content == o.mark.content && (c.etag == c.mark.etag || c.encrypted()):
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
	return digest(encoded(describe(&ais.Bucket{}, &theirs).header)) == digest(encoded(o.header))
}
