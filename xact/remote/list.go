package remote

import (
	"cmp"
	"context"
	"crypto/md5"
	"encoding/xml"
	"errors"
	"iter"
	"net/http"
	"net/url"
	"strconv"
	"time"
)

const (
	rootObjects = "ListBucketResult"
	// detailsParameter is an extension of MinIO, and the only sign of a MinIO behind a reverse proxy. Most stores ignore it.
	// A listing that is refused, as at Cloudflare R2, continues without it.
	detailsParameter = "metadata"
)

// Query says what to list.
type Query struct {
	Prefix   string
	After    string // a key that the store has listed; other texts have no certain place in its order
	Versions bool   // all versions and delete markers, for each key the newest first
	Details  bool   // ask for Entry.Header and Entry.Tags
	PageSize int    // 0 leaves it to the store
}

// Entry is an object, a version or a delete marker in a listing.
type Entry struct {
	Key, Version, ETag string
	Size               int64
	Modified           time.Time
	Marker             bool
	IsPrefix           bool // only Page returns common prefixes
	StorageClass       string

	// Only MinIO lists these. Header is nil otherwise.
	Header http.Header
	Tags   map[string]string
}

// Upload is an unfinished multipart upload.
type Upload struct{ Key, ID string }

// page is a page of any listing.
type page struct {
	IsTruncated           bool
	EncodingType          string
	NextContinuationToken string
	NextKeyMarker         string
	NextVersion           string `xml:"NextVersionIdMarker"`
	NextUpload            string `xml:"NextUploadIdMarker"`
	Items                 []item `xml:",any"` // versions and delete markers alternate
}

type item struct {
	XMLName      xml.Name
	Key, ETag    string
	Prefix       string // of CommonPrefixes
	StorageClass string
	Version      string `xml:"VersionId"`
	Upload       string `xml:"UploadId"`
	Size         int64
	LastModified time.Time
	UserTags     string
	UserMetadata struct {
		Fields []struct {
			XMLName xml.Name
			Value   string `xml:",chardata"`
		} `xml:",any"`
	}
}

// List returns the entries in the order of the store, which need not be that of their bytes: SeaweedFS lists docs/a before
// docs.html. It ends without an error only if the store has said that the listing is complete.
func (b Bucket) List(ctx context.Context, q Query) iter.Seq2[Entry, error] {
	r, root, after := request{Query: url.Values{"list-type": {"2"}}, needs: "s3:ListBucket"}, rootObjects, "start-after"
	if q.Versions {
		r, root, after = request{Query: url.Values{"versions": {""}}, needs: "s3:ListBucket and s3:ListBucketVersions"}, "VersionsResult", "key-marker"
	}
	r.Query.Set("prefix", q.Prefix)
	setOrDelete(r.Query, after, q.After)
	if q.PageSize > 0 {
		r.Query.Set("max-keys", strconv.Itoa(q.PageSize))
	}
	if q.Details {
		r.Query.Set(detailsParameter, "true")
	}
	next := func(query url.Values, p *page, last *item) {
		switch {
		case q.Versions && p.NextKeyMarker != "":
			query.Set(after, p.NextKeyMarker)
			setOrDelete(query, "version-id-marker", p.NextVersion)
		case p.NextContinuationToken != "":
			query.Set("continuation-token", p.NextContinuationToken)
		case last.Key != "":
			query.Set(after, last.Key)
			query.Del("continuation-token")
			setOrDelete(query, "version-id-marker", last.Version)
		}
	}
	return func(yield func(Entry, error) bool) {
		for it, err := range b.items(ctx, r, root, next) {
			if err != nil {
				yield(Entry{}, err)
				return
			}
			if !yield(b.entryOf(it), nil) {
				return
			}
		}
	}
}

func (b Bucket) entryOf(it *item) Entry {
	e := Entry{Key: it.Key, Version: it.Version, ETag: unquote(it.ETag), Size: it.Size, Modified: it.LastModified, StorageClass: it.StorageClass,
		Marker: it.XMLName.Local == "DeleteMarker"}
	tags, err := url.ParseQuery(it.UserTags)
	if len(it.UserMetadata.Fields) == 0 || err != nil {
		return e
	}
	b.client.dialect.minio.Store(true) // a reverse proxy may have replaced the header Server
	e.Header, e.Tags = http.Header{}, map[string]string{}
	for _, field := range it.UserMetadata.Fields {
		e.Header.Set(field.XMLName.Local, field.Value)
	}
	for name := range tags {
		e.Tags[name] = tags.Get(name)
	}
	return e
}

// Uploads returns the unfinished multipart uploads of the keys with a prefix.
func (b Bucket) Uploads(ctx context.Context, prefix string) iter.Seq2[Upload, error] {
	r := request{Query: url.Values{"uploads": {""}, "prefix": {prefix}}, needs: "s3:ListBucketMultipartUploads"}
	next := func(query url.Values, p *page, last *item) {
		setOrDelete(query, "key-marker", cmp.Or(p.NextKeyMarker, last.Key))
		setOrDelete(query, "upload-id-marker", cmp.Or(p.NextUpload, last.Upload))
	}
	return func(yield func(Upload, error) bool) {
		for it, err := range b.items(ctx, r, "UploadsResult", next) {
			if err != nil {
				yield(Upload{}, err)
				return
			}
			if !yield(Upload{it.Key, it.Upload}, nil) {
				return
			}
		}
	}
}

// items reads all pages of a listing. next changes the query so that it asks for the page after p.
func (b Bucket) items(ctx context.Context, first request, root string, next func(query url.Values, p *page, last *item)) iter.Seq2[*item, error] {
	return func(yield func(*item, error) bool) {
		r := request{Method: http.MethodGet, Query: url.Values{"encoding-type": {"url"}}, needs: first.needs}
		for name := range first.Query {
			r.Query.Set(name, first.Query.Get(name))
		}
		for asked := map[[md5.Size]byte]bool{}; ; {
			digest := md5.Sum([]byte(r.Query.Encode()))
			if asked[digest] {
				yield(nil, invalid("remote %q repeats a page of the listing of bucket %s", b.Remote(), b.Name))
				return
			}
			asked[digest] = true
			var p page
			if err := b.call(ctx, r, p.accept(root)); err != nil {
				yield(nil, err)
				return
			}
			last := new(item)
			for i := range p.Items {
				if p.Items[i].Key == "" { // another element, such as Name
					continue
				}
				if last = &p.Items[i]; !yield(last, nil) {
					return
				}
			}
			if !p.IsTruncated {
				return
			}
			next(r.Query, &p, last)
		}
	}
}

// accept reads the page, and decodes its keys if the store has encoded them.
func (p *page) accept(root string) acceptor {
	return func(reply *http.Response) error {
		err := decode(root, p)(reply)
		if errors.Is(err, otherDocument(rootObjects)) { // a store without that listing ignores its parameter
			return &failure{status: reply.StatusCode, Code: "NotImplemented", Message: "The reply is a listing of current objects."}
		}
		if err != nil || p.EncodingType != "url" {
			return err
		}
		p.NextKeyMarker, err = url.QueryUnescape(p.NextKeyMarker)
		for i := 0; i < len(p.Items) && err == nil; i++ {
			if p.Items[i].Key, err = url.QueryUnescape(p.Items[i].Key); err == nil {
				p.Items[i].Prefix, err = url.QueryUnescape(p.Items[i].Prefix)
			}
		}
		return err
	}
}

func setOrDelete(query url.Values, name, value string) {
	if query.Del(name); value != "" {
		query.Set(name, value)
	}
}
