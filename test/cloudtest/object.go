package cloudtest

import (
	"bytes"
	"compress/gzip"
	"encoding/xml"
	"fmt"
	"io"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// object does not change once it is stored.
type object struct {
	blob
	header   http.Header
	tags     url.Values
	parts    []int // their sizes
	modified time.Time
}

type tagging struct {
	XMLName xml.Name `xml:"Tagging"`
	Tags    []tag    `xml:"TagSet>Tag"`
}

type tag struct{ Key, Value string }

// newObject returns an object with the attributes that the request gives.
func (c *call) newObject() (*object, *refusal) {
	o := &object{header: http.Header{}}
	kept := []string{"Content-Type", "Content-Encoding", "Content-Disposition", "Content-Language", "Cache-Control"}
	for name, values := range c.r.Header {
		if slices.Contains(kept, name) || strings.HasPrefix(name, "X-Amz-Meta-") {
			o.header[name] = values
		}
	}
	o.tags, _ = url.ParseQuery(c.r.Header.Get("X-Amz-Tagging")) // broken ones are none
	if len(o.tags) > 0 && !c.dialect.Tags {
		return nil, notImplemented()
	}
	return o, nil
}

// store makes an object visible, if the conditions of the request hold.
func (c *call) store(o *object) *refusal {
	c.mu.Lock()
	defer c.mu.Unlock()
	if why := c.checkConditions(c.buckets[c.bucket][c.key]); why != nil {
		return why
	}
	o.modified = time.Now().UTC().Truncate(time.Millisecond)
	c.buckets[c.bucket][c.key] = o
	c.dialect.describe(c.w.Header(), &o.blob, true)
	return nil
}

func (c *call) checkConditions(o *object) *refusal {
	match := c.r.Header.Get("If-Match")
	if o != nil && (c.r.Header.Get("If-None-Match") == "*" || match != "" && match != `"`+o.etag+`"`) {
		return refuse(http.StatusPreconditionFailed, "PreconditionFailed", "A condition does not hold.")
	}
	return nil
}

func (c *call) aboutObject() *refusal {
	c.mu.Lock()
	o := c.buckets[c.bucket][c.key]
	c.mu.Unlock()
	switch {
	case c.has("tagging") && !c.dialect.Google:
		return c.aboutTags(o)
	case c.r.Method == http.MethodPut:
		return c.put()
	case o == nil && c.r.Method != http.MethodDelete:
		return refuse(http.StatusNotFound, "NoSuchKey", "There is no such key.")
	}
	if why := c.checkConditions(o); why != nil {
		return why
	}
	if c.r.Method != http.MethodDelete {
		return c.get(o)
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	delete(c.buckets[c.bucket], c.key)
	c.w.WriteHeader(http.StatusNoContent)
	return nil
}

func (c *call) put() *refusal {
	body, why := c.receive()
	if why != nil {
		return why
	}
	o, why := c.newObject()
	if why != nil {
		return why
	}
	o.blob = body
	return c.store(o)
}

func (c *call) aboutTags(o *object) *refusal {
	switch {
	case !c.dialect.Tags, c.r.Method != http.MethodGet:
		return notImplemented()
	case o == nil:
		return refuse(http.StatusNotFound, "NoSuchKey", "There is no such key.")
	}
	var doc tagging
	for name := range o.tags {
		doc.Tags = append(doc.Tags, tag{name, o.tags.Get(name)})
	}
	_ = xml.NewEncoder(c.w).Encode(doc) // the client may be gone
	return nil
}

func (c *call) get(o *object) *refusal {
	first, end, why := c.span(o)
	if why != nil {
		return why
	}
	h, partial := c.w.Header(), end-first < len(o.data)
	maps.Copy(h, o.header)
	h.Set("Last-Modified", o.modified.Format(http.TimeFormat))
	c.dialect.describe(h, &o.blob, c.r.Header.Get("X-Amz-Checksum-Mode") == "ENABLED" && !partial)
	if len(o.tags) > 0 && !c.anonymous {
		h.Set("X-Amz-Tagging-Count", strconv.Itoa(len(o.tags)))
	}
	if c.dialect.Decompresses && h.Get("Content-Encoding") == "gzip" && c.r.Header.Get("Accept-Encoding") != "gzip" {
		return c.decompress(o)
	}
	h.Set("Content-Length", strconv.Itoa(end-first))
	if partial {
		h.Set("Content-Range", fmt.Sprintf("bytes %d-%d/%d", first, end-1, len(o.data)))
		c.w.WriteHeader(http.StatusPartialContent)
	}
	if c.r.Method == http.MethodHead {
		return nil
	}
	body := o.data[first:end]
	if c.DamagesDownloads.Load() && end == len(o.data) && end > 0 {
		body = slices.Clone(body)
		body[len(body)-1]++
	}
	c.Downloaded.Add(int64(len(body)))
	_, _ = c.w.Write(body) // the client may be gone
	return nil
}

// span returns the bytes that a request asks for, by a range or a part number.
func (c *call) span(o *object) (first, end int, _ *refusal) {
	number, _ := strconv.Atoi(c.r.URL.Query().Get("partNumber"))
	if number > 0 && o.parts != nil && !c.dialect.Google {
		if number > len(o.parts) {
			return 0, 0, refuse(http.StatusRequestedRangeNotSatisfiable, "InvalidPartNumber", "There is no such part.")
		}
		for _, size := range o.parts[:number] {
			first = end
			end += size
		}
		c.w.Header().Set("X-Amz-Mp-Parts-Count", strconv.Itoa(len(o.parts)))
		return first, end, nil
	}
	last := len(o.data) - 1
	_, _ = fmt.Sscanf(c.r.Header.Get("Range"), "bytes=%d-%d", &first, &last) // what it lacks stays
	return min(first, len(o.data)), min(last+1, len(o.data)), nil
}

func (c *call) decompress(o *object) *refusal {
	plain, err := gzip.NewReader(bytes.NewReader(o.data))
	if err != nil {
		return refuse(http.StatusBadRequest, "InvalidArgument", err.Error())
	}
	c.w.Header().Del("Content-Encoding")
	c.w.Header().Set("ETag", `W/"`+o.etag+`"`)
	_ = http.NewResponseController(c.w).Flush() // so that it has no length
	_, _ = io.Copy(c.w, plain)                  // the client may be gone
	return nil
}
