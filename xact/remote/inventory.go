package remote

import (
	"bytes"
	"context"
	"errors"
	"io"
	"net/http"
	"net/url"
	"strings"

	"github.com/ais/ais"
)

// bucketSettings are the subresources that describe a bucket, each with the action that reads it.
var bucketSettings = map[string]string{
	"policy": "s3:GetBucketPolicy", "lifecycle": "s3:GetLifecycleConfiguration", "tagging": "s3:GetBucketTagging",
	"versioning": "s3:GetBucketVersioning", "object-lock": "s3:GetBucketObjectLockConfiguration", "encryption": "s3:GetEncryptionConfiguration",
	"notification": "s3:GetBucketNotification", "cors": "s3:GetBucketCORS", "replication": "s3:GetReplicationConfiguration",
	"website": "s3:GetBucketWebsite",
}

// Buckets returns the names of the buckets that the keys may see, and whether the store is MinIO.
func (c *Client) Buckets(ctx context.Context) (names []string, minio bool, _ error) {
	query := url.Values{}
	for {
		var page struct {
			Names []string `xml:"Buckets>Bucket>Name"`
			Next  string   `xml:"ContinuationToken"`
		}
		r := request{Method: http.MethodGet, Query: query, needs: "s3:ListAllMyBuckets"}
		if err := c.Bucket("").call(ctx, r, decode("BucketsResult", &page)); err != nil {
			return nil, false, err
		}
		names = append(names, page.Names...)
		if page.Next == "" || page.Next == query.Get("continuation-token") {
			break
		}
		query.Set("continuation-token", page.Next)
	}
	for _, name := range names[:min(len(names), askedMax)] {
		if !c.dialect.minio.Load() {
			_ = c.Bucket(name).Probe(ctx, "") // behind a reverse proxy, only the listing of an object shows MinIO
		}
	}
	return names, c.dialect.minio.Load(), nil
}

// Settings returns the documents that the bucket has, by subresource, and why others cannot be read. MinIO's quota is "quota".
func (b Bucket) Settings(ctx context.Context) (documents, unreadable map[string]string, _ error) {
	documents, unreadable = map[string]string{}, map[string]string{}
	record := func(name string, text []byte, err error) error {
		switch {
		case VerdictOf(err) == Away, ctx.Err() != nil:
			return errors.Join(err, ctx.Err())
		case err != nil:
			unreadable[name] = err.Error()
		case len(text) > 0:
			documents[name] = string(text)
		}
		return nil
	}
	for name, action := range bucketSettings {
		if b.client.dialect.minio.Load() && (name == "cors" || name == "website") { // it has neither
			continue
		}
		text, err := b.document(ctx, name, action)
		if err := record(name, text, err); err != nil {
			return nil, nil, err
		}
	}
	if !b.client.dialect.minio.Load() {
		return documents, unreadable, nil
	}
	text, err := b.client.admin(ctx, "get-bucket-quota", url.Values{"bucket": {b.Name}}, "admin:GetBucketQuota")
	return documents, unreadable, record("quota", text, err)
}

// document returns nil for a setting that the bucket or the store does not have.
func (b Bucket) document(ctx context.Context, subresource, action string) (text []byte, _ error) {
	err := b.call(ctx, request{Method: http.MethodGet, Query: ofVersion("", subresource), needs: action}, whole(&text))
	f, failed := errors.AsType[*failure](err)
	unset := failed && f.status == http.StatusNotFound && f.Code != "" && f.Code != "NoSuchBucket"
	ignored := bytes.Contains(text[:min(len(text), 100)], []byte("<"+rootObjects))
	if unset || ignored || ais.NounOf(err) == NounUnsupported {
		return nil, nil
	}
	return text, err
}

// whole accepts any body of up to documentMax bytes.
func whole(into *[]byte) acceptor {
	return func(reply *http.Response) (err error) {
		*into, err = io.ReadAll(http.MaxBytesReader(nil, reply.Body, documentMax))
		return errors.Join(err, reply.Body.Close())
	}
}

// Obstacle says why no import can copy a listed version, or returns "".
func (e *Entry) Obstacle() string {
	if err := ais.CheckName(e.Key); err != nil {
		return err.Error()
	}
	if e.Header.Get("X-Amz-Server-Side-Encryption-Customer-Algorithm") != "" {
		return "it is encrypted with a customer's key (SSE-C)"
	}
	if class := strings.ToUpper(e.StorageClass); class == "GLACIER" || class == "DEEP_ARCHIVE" {
		return "it is archived, unless you restore it at the source"
	}
	return ""
}
