package aistore

import (
	"encoding/json"
	"net/http"
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auditlog"
)

// action is the body of a request about buckets.
type action struct {
	Name  string          `json:"action"`
	Key   string          `json:"name"`
	Value json.RawMessage `json:"value"`
}

// bucketActions are the actions on an existing bucket, by method and name.
var bucketActions = map[[2]string]func(r *request, b *ais.Bucket, value []byte) error{
	{http.MethodGet, "list"}:                (*request).listObjects,
	{http.MethodDelete, "destroy-bck"}:      (*request).destroyBucket,
	{http.MethodDelete, kindDelete}:         (*request).deleteMany,
	{http.MethodPost, kindPrefetch}:         (*request).prefetchMany,
	{http.MethodDelete, kindEvict}:          (*request).evictMany,
	{http.MethodDelete, "evict-remote-bck"}: (*request).evictBucket,
	{http.MethodPost, kindCopy}:             (*request).copyMany,
	{http.MethodPost, kindCopyBucket}:       (*request).copyBucket,
	{http.MethodPost, kindRename}:           (*request).renameBucket,
	{http.MethodGet, "summary-bck"}:         (*request).summarizeBucket,
}

// bucketName is a bucket in replies.
type bucketName struct {
	Name     string `json:"name"`
	Provider string `json:"provider"`
}

func (r *request) serveBucket(name string) error {
	if record := auditlog.From(r.ctx); record != nil {
		record.Bucket = auditlog.Clip(name, ais.BucketMax)
	}
	var a action
	if err := r.readMessage(&a, messageBytesMax); err != nil {
		return err
	}
	serve := bucketActions[[2]string{string(r.ctx.Method()), a.Name}]
	switch {
	case name == "" && r.ctx.IsGet() && (a.Name == "list" || a.Name == ""):
		return r.listBuckets()
	case r.ctx.IsPost() && a.Name == "create-bck":
		return r.createBucket(name, a.Value)
	case r.ctx.IsHead():
		serve, a.Name = (*request).describeBucket, "head-bck"
	case serve == nil:
		return unsupported("the action %.64q with %.16s", a.Name, r.ctx.Method())
	}
	r.name(a.Name)
	// A cached bucket outlives its eviction, as keep_bck_md asks.
	if err := r.acceptParameters("keep_bck_md", parameterBucketTo); err != nil {
		return err
	}
	find := r.bucket
	if r.ctx.IsGet() || r.ctx.IsHead() {
		find = r.readable
	}
	b, err := find(r.query.Get("provider"), name)
	if err != nil {
		return err
	}
	return serve(r, b, a.Value)
}

func (r *request) listBuckets() error {
	r.name("list-buckets")
	provider := r.query.Get("provider")
	remote, err := isRemote(provider)
	if err != nil {
		return err
	}
	if err := r.acceptParameters("presence"); err != nil { // every bucket is present
		return err
	}
	buckets, err := r.caller.Buckets()
	if ais.IsKind(err, ais.Denied) {
		buckets, err = r.caller.OwnBuckets()
	}
	if err != nil {
		return err
	}
	names := []bucketName{}
	for _, b := range buckets {
		if provider == "" {
			names = append(names, bucketName{b.Name, providerOf(b)})
		} else if remote == b.Cached() {
			names = append(names, bucketName{b.Name, provider})
		}
	}
	r.sendJSON(names)
	return nil
}

func (r *request) createBucket(name string, value []byte) error {
	r.name("create-bck")
	var properties map[string]json.RawMessage
	if err := decode(value, &properties); err != nil {
		return err
	}
	remote, err := isRemote(r.query.Get("provider"))
	if err != nil {
		return err
	}
	if remote || len(properties) > 0 {
		return unsupported("a remote provider or properties in the action create-bck")
	}
	if err := r.acceptParameters(); err != nil {
		return err
	}
	if err := ais.CheckBucketName(name); err != nil {
		return err
	}
	r.subject = bucketURL(providerOwn, name)
	_, err = r.caller.CreateBucket(ais.Bucket{Name: name})
	return err
}

func (r *request) describeBucket(b *ais.Bucket, _ []byte) error {
	if err := r.caller.AllowDescribe(b); err != nil {
		return err
	}
	r.setProperties(b)
	return nil
}

func (r *request) setProperties(b *ais.Bucket) {
	r.ctx.Response.Header.SetBytesV("Ais-Bucket-Props", mustJSON(map[string]any{
		"provider":   providerOf(b),
		"created":    strconv.FormatInt(b.CreatedUnix*1e6, 10),
		"checksum":   map[string]any{"type": "md5"},
		"versioning": map[string]any{"enabled": b.Versioning == ais.VersioningEnabled},
	}))
}

func (r *request) destroyBucket(b *ais.Bucket, _ []byte) error {
	if err := r.needUser(); err != nil {
		return err
	}
	return r.Cluster.RemoveBucket(r.context(), r.caller, b)
}

// parameterBucketTo names the destination of an action.
const parameterBucketTo = "bck_to"

// renameBucket renames within the request, because no object moves. The job that it returns has ended.
func (r *request) renameBucket(b *ais.Bucket, _ []byte) error {
	provider, name, _, err := splitPlace(r.query.Get(parameterBucketTo))
	if err != nil {
		return err
	}
	if provider != providerOwn {
		return unsupported("a remote provider in the action %s", kindRename)
	}
	if err := r.needUser(); err != nil {
		return err
	}
	if record := auditlog.From(r.ctx); record != nil {
		record.SetParam("to", []byte(name))
	}
	if err := r.Cluster.RenameBucket(r.context(), r.caller, b, name); err != nil {
		return err
	}
	r.sendJobID(finishedID(verbRenamed, r.ctx.Time(), time.Now()))
	return nil
}
