package remote

import (
	"context"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"
	"time"
)

// PageQuery asks for one page of current objects.
type PageQuery struct {
	Prefix, Delimiter string
	After             string // a key, or a common prefix that is to be skipped
	Limit             int
}

// Page returns objects and common prefixes in byte order, and whether more follow. In that case it returns at least one.
func (b Bucket) Page(ctx context.Context, q PageQuery) (entries []Entry, more bool, err error) {
	query := url.Values{"list-type": {"2"}, "encoding-type": {"url"}, "prefix": {q.Prefix}, "max-keys": {strconv.Itoa(q.Limit)}}
	setOrDelete(query, "delimiter", q.Delimiter)
	setOrDelete(query, "start-after", q.After)
	for {
		var p page
		if err := b.call(ctx, request{Method: http.MethodGet, Query: query, needs: "s3:ListBucket"}, p.accept(rootObjects)); err != nil {
			return nil, false, err
		}
		for i := range p.Items {
			e := b.entryOf(&p.Items[i])
			if e.IsPrefix = p.Items[i].XMLName.Local == "CommonPrefixes"; e.IsPrefix {
				e.Key = p.Items[i].Prefix
			}
			if e.Key != "" && e.Key != q.After {
				entries = append(entries, e)
			}
		}
		if len(entries) > 0 || !p.IsTruncated {
			slices.SortFunc(entries, func(a, b Entry) int { return strings.Compare(a.Key, b.Key) })
			return entries[:min(len(entries), q.Limit)], p.IsTruncated || len(entries) > q.Limit, nil
		}
		if p.NextContinuationToken == query.Get("continuation-token") || p.NextContinuationToken == "" {
			return nil, false, invalid("remote %q repeats a page of the listing of bucket %s", b.Remote(), b.Name)
		}
		query.Set("continuation-token", p.NextContinuationToken)
	}
}

// Parts returns all parts of a multipart upload, by number.
func (b Bucket) Parts(ctx context.Context, key, upload string) (parts []Part, err error) {
	for after := 0; ; {
		var result struct {
			IsTruncated bool
			Part        []Part
		}
		query := url.Values{"uploadId": {upload}, "part-number-marker": {strconv.Itoa(after)}}
		if err := b.call(ctx, request{Method: http.MethodGet, Key: key, Query: query}, decode("PartsResult", &result)); err != nil {
			return nil, err
		}
		known := len(parts)
		for _, p := range result.Part {
			if p.ETag = unquote(p.ETag); p.Number > after {
				parts, after = append(parts, p), p.Number
			}
		}
		if !result.IsTruncated {
			return parts, nil
		}
		if len(parts) == known {
			return nil, invalid("remote %q repeats a page of the parts of an upload", b.Remote())
		}
	}
}

// Date returns the time that the remote's clock shows, to the second. It lists under a prefix, which the keys may be limited to.
func (b Bucket) Date(ctx context.Context, prefix string) (time.Time, error) {
	var date string
	query := url.Values{"list-type": {"2"}, "encoding-type": {"url"}, "prefix": {prefix}, "max-keys": {"1"}}
	err := b.call(ctx, request{Method: http.MethodGet, Query: query, needs: "s3:ListBucket"}, func(reply *http.Response) error {
		date = reply.Header.Get("Date")
		return new(page).accept(rootObjects)(reply)
	})
	if err != nil {
		return time.Time{}, err
	}
	at, err := http.ParseTime(date)
	if err != nil {
		return time.Time{}, invalid("remote %q answers without a valid Date", b.Remote())
	}
	return at, nil
}
