package remote

import (
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// standardHeaders returns the fields of a by the headers that carry them.
func standardHeaders(a *ais.Attributes) map[string]*string {
	return map[string]*string{"Content-Type": &a.ContentType, "Cache-Control": &a.CacheControl, "Content-Disposition": &a.ContentDisposition,
		"Content-Encoding": &a.ContentEncoding, "Content-Language": &a.ContentLanguage, "Expires": &a.Expires,
		"X-Amz-Website-Redirect-Location": &a.WebsiteRedirect}
}

// Attributes returns the standard headers and the user metadata of a reply.
func Attributes(h http.Header) (a ais.Attributes) {
	for name, field := range standardHeaders(&a) {
		*field = h.Get(name)
	}
	for _, name := range slices.Sorted(maps.Keys(h)) {
		user, ok := strings.CutPrefix(strings.ToLower(name), "x-amz-meta-")
		ok = ok || strings.HasPrefix(user, "x-minio-meta-") // MinIO's second prefix stays part of the name, as in an upload
		if ok && user != "" {
			a.User = append(a.User, ais.Pair{Name: user, Value: strings.Join(h[name], ",")})
		}
	}
	return a
}

// Header is the reverse of Attributes, for an upload. It adds the tags and the storage class.
func Header(a *ais.Attributes) http.Header {
	h, fields := http.Header{}, standardHeaders(a)
	fields["X-Amz-Storage-Class"] = &a.StorageClass
	for name, field := range fields {
		if *field != "" {
			h.Set(name, *field)
		}
	}
	for _, p := range a.User {
		h.Add(metaPrefix+p.Name, EncodeMetadata(p.Value))
	}
	tags := url.Values{}
	for _, t := range a.Tags {
		tags.Set(t.Name, t.Value)
	}
	if len(tags) > 0 {
		h.Set("X-Amz-Tagging", strings.ReplaceAll(tags.Encode(), "+", "%20"))
	}
	return h
}

// Ambiguous reports whether a store that keeps objects in files may take a key for another one. MinIO drops leading
// slashes, and stores the key DIR/ as DIR__XLDIR__.
func Ambiguous(key string) bool {
	return strings.HasSuffix(key, "__XLDIR__") || slices.ContainsFunc(strings.Split(strings.TrimSuffix(key, "/"), "/"), func(segment string) bool {
		return segment == "" || segment == "." || segment == ".."
	})
}
