package drivesource

import (
	"cmp"
	"encoding/xml"
	"errors"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"time"

	"github.com/ais/ais/cli/internal/minio/miniodrive"
)

const pageMax = 1000

// page is a page of either listing. A job continues after its last entry.
type page struct {
	EncodingType string
	IsTruncated  bool
	Entries      []entry

	bucket   string
	versions bool
	limit    int
}

type entry struct {
	XMLName      xml.Name
	Key          string
	Version      string `xml:"VersionId,omitempty"`
	LastModified time.Time
	ETag         string `xml:",omitempty"`
	Size         int64
	UserTags     string `xml:",omitempty"`
	UserMetadata *locks
}

// locks is the part of MinIO's detailed listing that a job reads. It is never empty, because that would mean "not listed".
type locks struct {
	Mode  string `xml:"X-Amz-Object-Lock-Mode"`
	Until string `xml:"X-Amz-Object-Lock-Retain-Until-Date,omitempty"`
	Hold  string `xml:"X-Amz-Object-Lock-Legal-Hold,omitempty"`
}

func locksOf(v *miniodrive.Version) *locks {
	l := &locks{}
	for _, h := range v.Headers {
		switch h.Name {
		case "x-amz-object-lock-mode":
			l.Mode = h.Value
		case "x-amz-object-lock-retain-until-date":
			l.Until = h.Value
		case "x-amz-object-lock-legal-hold":
			l.Hold = h.Value
		}
	}
	return l
}

func (s *Source) serveListing(w http.ResponseWriter, bucket string, query url.Values) {
	p := &page{EncodingType: "url", bucket: bucket, versions: query.Has("versions"), limit: pageMax}
	if limit, err := strconv.Atoi(query.Get("max-keys")); err == nil && limit > 0 {
		p.limit = min(limit, pageMax)
	}
	after := cmp.Or(query.Get("key-marker"), query.Get("start-after"))
	if err := s.fill(p, query.Get("prefix"), after, query.Get("version-id-marker")); err != nil {
		fail(w, http.StatusServiceUnavailable, "SlowDown", err.Error())
		return
	}
	root := "ListBucketResult"
	if p.versions {
		root = "ListVersionsResult"
	}
	w.Header().Set("Content-Type", "application/xml")
	encode(w, root, p)
}

func (s *Source) fill(p *page, prefix, after, afterVersion string) error {
	shown := func(string) bool { return true }
	if w := s.window.Load(); w != nil {
		keys := (*w)[p.bucket]
		shown = func(key string) bool { return key <= keys.Last }
		if after <= keys.After {
			after, afterVersion = keys.After, ""
		}
		if after > keys.Last || keys.Last == "" {
			return nil
		}
	}
	if afterVersion != "" {
		o, err := s.drive.Object(p.bucket, after)
		if err != nil {
			return err
		}
		last := slices.IndexFunc(o.Versions, func(v miniodrive.Version) bool { return v.ID == afterVersion })
		s.add(p, o.Key, o.Versions[last+1:])
	}
	for cursor := s.drive.List(p.bucket, prefix, after); !p.IsTruncated; {
		o, err := cursor.Next()
		if errors.As(err, new(*miniodrive.Damage)) { // the survey has named it
			continue
		}
		if o == nil || !shown(o.Key) {
			return err
		}
		s.add(p, o.Key, o.Versions)
	}
	return nil
}

// add adds versions of a key, as far as the page has room.
func (s *Source) add(p *page, key string, versions []miniodrive.Version) {
	if !p.versions {
		versions = versions[:min(len(versions), 1)]
	}
	for i := range versions {
		v := &versions[i]
		if v.Marker && !p.versions || s.damage.has(Place{p.bucket, key, v.ID}) {
			continue
		}
		if len(p.Entries) == p.limit {
			p.IsTruncated = true
			return
		}
		p.Entries = append(p.Entries, p.entryOf(key, v))
	}
}

func (p *page) entryOf(key string, v *miniodrive.Version) entry {
	e := entry{XMLName: xml.Name{Local: "Contents"}, Key: url.QueryEscape(key), LastModified: v.Modified.Truncate(time.Millisecond)}
	if p.versions {
		e.XMLName.Local = "Version"
		e.Version = v.ID
	}
	if v.Marker {
		e.XMLName.Local = "DeleteMarker"
		return e
	}
	e.ETag = v.ETag
	e.Size = v.Size
	e.UserTags = v.Tags
	e.UserMetadata = locksOf(v)
	return e
}
