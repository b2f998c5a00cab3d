package drivesource

import (
	"bytes"
	"errors"
	"fmt"
	"hash"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/cli/internal/minio/miniodrive"
	"github.com/ais/ais/internal/checksum"
)

func (s *Source) serveObject(w http.ResponseWriter, r *http.Request, bucket, key string) {
	o, err := s.drive.Object(bucket, key)
	if err != nil {
		failWith(w, err)
		return
	}
	query := r.URL.Query()
	switch v := o.Version(query.Get("versionId")); {
	case v == nil || v.Marker:
		fail(w, http.StatusNotFound, "NoSuchKey", "The drive has no such version.")
	case query.Has("tagging"):
		encode(w, "Tagging", struct {
			Tags []tag `xml:"TagSet>Tag"`
		}{tagsOf(v)})
	case query.Has("retention"):
		l := locksOf(v)
		encode(w, "Retention", struct{ Mode, RetainUntilDate string }{l.Mode, l.Until})
	case query.Has("legal-hold"):
		encode(w, "LegalHold", struct{ Status string }{locksOf(v).Hold})
	default:
		s.serveContent(w, r, Place{bucket, key, v.ID}, o, v)
	}
}

type tag struct{ Key, Value string }

func tagsOf(v *miniodrive.Version) (tags []tag) {
	values, _ := url.ParseQuery(v.Tags) // MinIO has checked them
	for _, name := range slices.Sorted(maps.Keys(values)) {
		tags = append(tags, tag{name, values.Get(name)})
	}
	return tags
}

// span is what a request reads.
type span struct {
	offset, size int64
	partial      bool
}

// spanOf counts parts by their position, because their numbers may have gaps.
func spanOf(r *http.Request, v *miniodrive.Version) (_ span, valid bool) {
	if text := r.URL.Query().Get("partNumber"); text != "" {
		position, err := strconv.Atoi(text)
		if err != nil || position < 1 || position > len(v.Parts) {
			return span{}, false
		}
		part := span{size: v.Parts[position-1].Size, partial: true}
		for _, earlier := range v.Parts[:position-1] {
			part.offset += earlier.Size
		}
		return part, true
	}
	text := r.Header.Get("Range")
	if text == "" {
		return span{size: v.Size}, true
	}
	first, last := int64(0), v.Size-1
	read, _ := fmt.Sscanf(text, "bytes=%d-%d", &first, &last) // the last is optional
	last = min(last, v.Size-1)
	return span{offset: first, size: last - first + 1, partial: true}, read > 0 && first >= 0 && first <= last
}

func (s *Source) serveContent(w http.ResponseWriter, r *http.Request, at Place, o *miniodrive.Object, v *miniodrive.Version) {
	wanted, valid := spanOf(r, v)
	if !valid {
		fail(w, http.StatusRequestedRangeNotSatisfiable, "InvalidRange", "The version has no such part or range.")
		return
	}
	body := &reply{w: w, version: v, span: wanted}
	var out io.Writer = body
	if v.Checksum.Algorithm != ais.ChecksumNone && !wanted.partial && !s.wrongSums.has(at) {
		body.checksum = v.Checksum
		out = io.MultiWriter(&sumCheck{want: v.Checksum.Value, sum: checksum.New(v.Checksum.Algorithm), left: v.Size,
			wrong: func() { s.wrongSums.add(at, errWrongSum) }}, body)
	}
	var err error
	if r.Method == http.MethodGet {
		err = s.drive.WriteRange(out, o, v, wanted.offset, wanted.size)
	}
	if ais.IsKind(err, ais.Corrupt) {
		s.damage.add(at, err)
	}
	switch {
	case err == nil:
		body.begin()
	case !body.begun:
		failWith(w, err)
	default: // the short body breaks the connection; the job asks for the rest, and then gets the error
	}
}

var errWrongSum = errors.New("its additional checksum is not that of its content")

// sumCheck finds a wrong additional checksum of intact content: old releases gave each member of a bulk upload that of the tar
// file. The job rejects such a download and repeats it, and then gets no checksum.
type sumCheck struct {
	want  []byte
	sum   hash.Hash
	left  int64
	wrong func()
}

func (c *sumCheck) Write(p []byte) (int, error) {
	c.sum.Write(p)
	c.left -= int64(len(p))
	if c.left == 0 && !bytes.Equal(c.sum.Sum(nil), c.want) {
		c.wrong()
	}
	return len(p), nil
}

// reply sends its header with the first verified block.
type reply struct {
	w        http.ResponseWriter
	version  *miniodrive.Version
	span     span
	checksum ais.Checksum // may be zero
	begun    bool
}

func (r *reply) Write(p []byte) (int, error) {
	r.begin()
	return r.w.Write(p)
}

func (r *reply) begin() {
	if r.begun {
		return
	}
	r.begun = true
	h, v := r.w.Header(), r.version
	h["Content-Type"] = nil // net/http would guess one
	for _, field := range v.Headers {
		h.Add(field.Name, field.Value)
	}
	h.Set("ETag", `"`+v.ETag+`"`)
	h.Set("Last-Modified", v.Modified.Format(http.TimeFormat))
	h.Set("Content-Length", strconv.FormatInt(r.span.size, 10))
	h.Set("X-Amz-Tagging-Count", strconv.Itoa(len(tagsOf(v))))
	h.Set("X-Amz-Mp-Parts-Count", strconv.Itoa(len(v.Parts)))
	if r.span.partial && r.span.size > 0 {
		h.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", r.span.offset, r.span.offset+r.span.size-1, v.Size))
		r.w.WriteHeader(http.StatusPartialContent)
		return
	}
	if r.checksum.Algorithm != ais.ChecksumNone {
		h.Set(checksum.Header(r.checksum.Algorithm), checksum.Encode(r.checksum.Value))
	}
	r.w.WriteHeader(http.StatusOK)
}
