package thrash

import (
	"context"
	"encoding/xml"
	"fmt"
	"math/rand/v2"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/ais/ais/internal/flow"
)

// Keys retire, so that no later write repairs what a fault has left. One of the shared keys is replaced each second.
const (
	siteSharedKeys = 12
	ownKeyChanges  = 8 // on average
)

// siteWriter changes keys at one site. It repeats no request.
type siteWriter struct {
	*site
	record *siteRecord
	random *rand.Rand
	last   ID
	own    siteKey // that only it writes
}

func newSiteWriter(s *site, record *siteRecord, number int) *siteWriter {
	return &siteWriter{site: s, record: record, random: rand.New(rand.NewPCG(s.Seed, uint64(number))), last: ID{Writer: uint32(number)}}
}

// work writes until load ends, and lets its last request finish.
func (w *siteWriter) work(load, ctx context.Context) {
	for load.Err() == nil {
		w.last.Sequence++
		k := siteKey{pairedBuckets()[w.random.IntN(2)], fmt.Sprintf("shared-%07d", w.now()/int64(time.Second)+w.random.Int64N(siteSharedKeys))}
		if w.random.IntN(3) == 0 {
			if w.own.name == "" || w.random.IntN(ownKeyChanges) == 0 {
				w.own = siteKey{k.bucket, "own-" + w.last.String()}
			}
			k = w.own
		}
		c, err := w.change(ctx, k)
		c.acknowledged = err == nil
		w.record.add(k, k == w.own, c)
		if w.ledger.request(string(c.kind), 1, err != nil); err != nil {
			w.own = siteKey{} // the change may still take effect, after a later one
			_ = flow.Sleep(load, askEvery)
		}
		_ = flow.Sleep(load, w.Think)
	}
}

func (w *siteWriter) change(ctx context.Context, k siteKey) (c siteChange, err error) {
	c.value = w.last
	value := Value{Run: w.number, ID: w.last, Key: k.name, Size: SizeMin << w.random.IntN(9)}
	var r *reply
	switch x := w.random.IntN(100); {
	case x < 15:
		c.kind = siteDelete
		r, err = w.ask(ctx, &call{method: http.MethodDelete, path: k.path()})
	case x < 35:
		c.kind = siteTag
		body := fmt.Appendf(nil, "<Tagging><TagSet><Tag><Key>by</Key><Value>%s</Value></Tag></TagSet></Tagging>", w.last)
		r, err = w.ask(ctx, &call{method: http.MethodPut, path: k.path(), query: "tagging=", body: body}, http.StatusNotFound, http.StatusMethodNotAllowed)
	case x < 55 && k != w.own && k.bucket == versionedBucket:
		return w.deleteVersion(ctx, k)
	case x < 92:
		c.kind = sitePut
		r, err = w.ask(ctx, &call{method: http.MethodPut, path: k.path(), body: value.Bytes()})
	default:
		if c.kind = siteUpload; x == 99 {
			value.Size += partBytes
		}
		r, err = w.upload(ctx, k, value.Bytes())
	}
	if err == nil && k.bucket == versionedBucket {
		c.version = r.header.Get("X-Amz-Version-Id")
	}
	return c, err
}

// deleteVersion deletes a version or delete marker that the site has, whichever site wrote it.
func (w *siteWriter) deleteVersion(ctx context.Context, k siteKey) (siteChange, error) {
	c, pick := siteChange{kind: siteDeleteVersion}, w.random.Int()
	versions, err := w.versions(ctx, k.bucket, k.name)
	if err == nil && len(versions) > 0 {
		c.version = versions[pick%len(versions)].ID
		_, err = w.ask(ctx, &call{method: http.MethodDelete, path: k.path(), query: "versionId=" + c.version})
	}
	return c, err
}

func (w *siteWriter) upload(ctx context.Context, k siteKey, content []byte) (*reply, error) {
	var upload struct {
		ID string `xml:"UploadId"`
	}
	if err := w.askXML(ctx, &call{method: http.MethodPost, path: k.path(), query: "uploads="}, &upload); err != nil {
		return nil, err
	}
	query, list := "uploadId="+url.QueryEscape(upload.ID), []byte("<CompleteMultipartUpload>")
	for i, part := range slices.Collect(slices.Chunk(content, partBytes)) {
		r, err := w.ask(ctx, &call{method: http.MethodPut, path: k.path(), query: fmt.Sprintf("partNumber=%d&%s", i+1, query), body: part})
		if err != nil {
			return nil, err
		}
		list = fmt.Appendf(list, "<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", i+1, r.etag())
	}
	return w.ask(ctx, &call{method: http.MethodPost, path: k.path(), query: query, body: append(list, "</CompleteMultipartUpload>"...)})
}

// ask sends a call to some node. It fails unless the reply is a success, or has one of the given statuses.
func (s *site) ask(ctx context.Context, k *call, also ...int) (*reply, error) {
	r, err := s.client.do(ctx, rand.N(s.Nodes), k)
	if err == nil && (r.status < 300 && (k.method != http.MethodPost || r.code() == "") || slices.Contains(also, r.status)) {
		return r, nil
	}
	s.ledger.failure(class(r, err))
	return nil, fmt.Errorf("%s %s?%s: %s%s", k.method, k.path, k.query, class(r, err), reason(r, err))
}

func (s *site) askXML(ctx context.Context, k *call, into any) error {
	r, err := s.ask(ctx, k)
	if err != nil {
		return err
	}
	return xml.Unmarshal(r.body, into)
}
