package cloudtest

import (
	"cmp"
	"encoding/hex"
	"fmt"
	"maps"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

func (c *call) aboutBucket() *refusal {
	switch d := &c.dialect; {
	case d.Cloudflare && (c.has("metadata") || c.has("versioning") || c.has("versions")):
		return notImplemented()
	case c.has("versioning") && d.Google:
		return c.reply("<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
	case c.has("versioning"):
		return c.reply("<VersioningConfiguration/>")
	case c.has("uploads"):
		return c.reply("<ListMultipartUploadsResult/>")
	case c.has("versions") && d.Google:
		return c.list("ListBucketResult", "Version")
	case c.has("versions"):
		return c.list("ListVersionsResult", "Version")
	case c.has("list-type"):
		return c.list("ListBucketResult", "Contents")
	}
	return notImplemented()
}

func (c *call) list(root, element string) *refusal {
	query := c.r.URL.Query()
	token, _ := hex.DecodeString(query.Get("continuation-token")) // it is the store's own
	after := cmp.Or(string(token), query.Get("start-after"), query.Get("key-marker"))
	limit, _ := strconv.Atoi(query.Get("max-keys"))
	limit = cmp.Or(limit, 1000)
	c.mu.Lock()
	objects := maps.Clone(c.buckets[c.bucket])
	c.mu.Unlock()
	var text strings.Builder
	for _, key := range slices.Sorted(maps.Keys(objects)) {
		if key <= after || !strings.HasPrefix(key, query.Get("prefix")) {
			continue
		}
		if limit == 0 {
			fmt.Fprintf(&text, "<IsTruncated>true</IsTruncated><NextContinuationToken>%x</NextContinuationToken>", after)
			break
		}
		o := objects[key]
		fmt.Fprintf(&text, `<%s><Key>%s</Key><ETag>"%s"</ETag><Size>%d</Size><LastModified>%s</LastModified></%[1]s>`,
			element, url.QueryEscape(key), o.etag, len(o.data), o.modified.Format(time.RFC3339Nano))
		after = key
		limit--
	}
	return c.reply("<%s><EncodingType>url</EncodingType>%s</%[1]s>", root, &text)
}
