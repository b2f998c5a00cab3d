package aistore

import (
	"cmp"
	"encoding/hex"
	"net/http"
	"net/url"
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
)

// A client starts a summary, and then asks for the result with the id that it got. Here the second request counts, so any
// node can answer it. The id holds the prefix, which Bucket.info does not send again.
const summaryID = "summary-"

// parameterSummary makes the HEAD of a bucket a summary. It says whether the backend's objects are counted too.
const parameterSummary = "bsumm_remote"

// summarizeBucket serves Bucket.summary.
func (r *request) summarizeBucket(b *ais.Bucket, value []byte) error {
	var m struct {
		UUID, Prefix string
		Cached       bool
	}
	if err := decode(value, &m); err != nil {
		return err
	}
	if m.UUID == "" {
		id, err := r.startSummary(b, m.Prefix)
		r.sendJobID(id)
		return err
	}
	summary, err := r.summarize(b, m.UUID, !m.Cached)
	r.sendJSON([]any{summary})
	return err
}

// serveInfo serves Bucket.info, a HEAD of BUCKET[/PREFIX].
func (r *request) serveInfo(path string) error {
	r.name("summary-bck")
	name, escaped, _ := strings.Cut(path, "/")
	prefix, err := url.PathUnescape(escaped)
	if err != nil {
		return ais.Errorf(ais.Invalid, "malformed prefix: %w", err)
	}
	remote, err := r.flag(parameterSummary)
	if err = cmp.Or(err, r.acceptParameters(parameterSummary, "presence", "uuid")); err != nil { // every bucket is present
		return err
	}
	b, err := r.readable(r.query.Get("provider"), name)
	if err != nil {
		return err
	}
	if !r.query.Has("uuid") {
		id, err := r.startSummary(b, prefix)
		if err != nil {
			return err
		}
		r.ctx.Response.Header.Set("Ais-Xaction-Id", id)
		r.setProperties(b)
		return nil
	}
	summary, err := r.summarize(b, r.query.Get("uuid"), remote)
	if err != nil {
		return err
	}
	r.ctx.Response.Header.SetBytesV("Ais-Bucket-Summ", mustJSON(summary))
	return nil
}

func (r *request) startSummary(b *ais.Bucket, prefix string) (id string, err error) {
	if _, err := r.list(&ais.ListRequest{Bucket: b, Prefix: prefix, CopiesOnly: true, Limit: 1}); err != nil {
		return "", err
	}
	r.ctx.SetStatusCode(http.StatusAccepted)
	return summaryID + hex.EncodeToString([]byte(prefix)), nil
}

func (r *request) summarize(b *ais.Bucket, id string, withBackend bool) (map[string]any, error) {
	encoded, ours := strings.CutPrefix(id, summaryID)
	prefix, err := hex.DecodeString(encoded)
	if err != nil || !ours {
		return nil, ais.Errorf(ais.Invalid, "uuid %.64q is not that of a summary", id)
	}
	present, err := r.count(ais.ListRequest{Bucket: b, Prefix: string(prefix), CopiesOnly: true})
	if err != nil {
		return nil, err
	}
	var remote tally
	if withBackend && b.Cached() {
		remote, err = r.count(ais.ListRequest{Bucket: b, Prefix: string(prefix)})
		if err != nil {
			return nil, err
		}
	}
	text := func(n int64) string { return strconv.FormatInt(n, 10) }
	summary := map[string]any{"name": b.RequestName(), "provider": providerOf(b),
		"ObjCount":  map[string]string{"obj_count_present": text(present.objects), "obj_count_remote": text(remote.objects)},
		"TotalSize": map[string]string{"size_all_present_objs": text(present.bytes), "size_all_remote_objs": text(remote.bytes)}}
	if r.identity.Kind == auth.Anonymous { // it may not see the cluster's status
		return summary, nil
	}
	capacity := r.Cluster.Capacity(r.context(), r.caller)
	if capacity > 0 {
		summary["used_pct"] = present.bytes * 100 / capacity
	}
	return summary, nil
}

type tally struct{ objects, bytes int64 }

func (r *request) count(q ais.ListRequest) (tally, error) {
	return count(q, r.list, func() (ais.BucketUsage, error) { return r.Cluster.Usage(r.context(), r.caller, q.Bucket) })
}

// count adds up a listing. Its first page authorizes the caller. The usage counters replace the further pages, if they
// count the same.
func count(q ais.ListRequest, list func(*ais.ListRequest) (*ais.ListPage, error), usage func() (ais.BucketUsage, error)) (t tally, err error) {
	q.Limit = ais.ListLimitMax
	for {
		page, err := list(&q)
		if err != nil {
			return t, err
		}
		for i := range page.Entries {
			t.objects++
			t.bytes += page.Entries[i].Size
		}
		if !page.Truncated {
			return t, nil
		}
		if q.After == "" && q.Prefix == "" && !q.Bucket.Cached() && q.Bucket.At == nil {
			u, err := usage()
			allCurrent := u.Versions == u.Objects && u.DeleteMarkers == 0
			if err == nil && !u.Approximate && allCurrent {
				return tally{u.Objects, u.Bytes}, nil
			}
		}
		q.After = page.Next
	}
}
