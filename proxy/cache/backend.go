package cache

import (
	"cmp"
	"context"
	"crypto/md5"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/xact/remote"
)

const (
	// answerMax is how long a read waits for the remote's headers. Nodes wait longer than that for each other.
	answerMax = 20 * time.Second
	logEvery  = 30 * time.Second // for the failures of one backend
)

// backend is the remote side of a bucket, for one operation.
type backend struct {
	cache  *Cache
	bucket *ais.Bucket
	remote remote.Bucket
	prefix string
	count  *counters

	patience time.Duration // of stat

	// The state of the cluster before the first request.
	mark  mark
	under ais.MapVersion
}

// connect returns the backend of a bucket. It refuses a key that the remote might take for another, or for one outside the prefix.
func (c *Cache) connect(ctx context.Context, b *ais.Bucket, key string) (*backend, error) {
	if key != "" && remote.Ambiguous(key) {
		return nil, ais.Errorf(ais.Invalid, "a key of the cached bucket %q may have no empty, . or .. segment", b.Name)
	}
	view, now := c.config.State.View(), time.Now().UnixNano()
	at := &backend{cache: c, bucket: b, count: c.countersOf(b), patience: answerMax, mark: mark{source: sourceOf(view, b), filled: now, checked: now}, under: view.Map().Version()}
	location, err := remote.ParseLocation(b.Backend())
	if err != nil {
		return nil, err
	}
	client, err := c.config.Remote(ctx, location.Remote)
	if err != nil {
		return nil, at.explain(err)
	}
	if at.remote = client.Bucket(location.Bucket).As(ais.CacheAgent); location.Prefix != "" {
		at.prefix = location.Prefix + "/"
	}
	return at, nil
}

// stat returns the remote's object and its ETag as the remote writes it.
func (at *backend) stat(ctx context.Context, key string) (o *ais.Object, etag string, err error) {
	ctx, cancel := context.WithTimeout(ctx, at.patience)
	defer cancel()
	reply, err := at.remote.Stat(ctx, at.prefix+key, remote.Read{Checksum: true})
	if err != nil {
		return nil, "", at.explain(err)
	}
	o, err = at.describe(ctx, key, reply)
	return o, reply.ETag, err
}

// current is stat that returns nil for a key that does not exist.
func (at *backend) current(ctx context.Context, key string) (*ais.Object, string, error) {
	o, etag, err := at.stat(ctx, key)
	if ais.IsKind(err, ais.NotFound) {
		err = nil
	}
	return o, etag, err
}

// get starts a download. It lasts until ctx ends or end is called, which any goroutine may do.
func (at *backend) get(ctx context.Context, key string, r remote.Read) (reply *remote.Object, end func(), err error) {
	ctx, cancel := context.WithCancel(ctx)
	timer := time.AfterFunc(answerMax, cancel)
	reply, err = at.remote.Get(ctx, at.prefix+key, r)
	if !timer.Stop() {
		return nil, nil, at.unavailable("does not answer", ais.Errorf(ais.Unavailable, "no reply within %s", answerMax))
	}
	if err != nil {
		cancel()
		return nil, nil, at.explain(err)
	}
	return reply, cancel, nil
}

// describe returns the object of a reply. Its stamps follow from the content, because readers keep what they learn under them.
func (at *backend) describe(ctx context.Context, key string, reply *remote.Object) (*ais.Object, error) {
	if reply.Size < 0 || reply.Size > ais.ObjectMax {
		return nil, at.damaged(key, "has no valid Content-Length")
	}
	h := reply.Header
	o := &ais.Object{Bucket: at.bucket.ID, Name: key, Latest: true, Size: reply.Size, ModifiedUnix: reply.Modified.UnixMilli(), Attributes: remote.Attributes(h)}
	o.Created = md5.Sum(fmt.Append(nil, at.mark.source, key, reply.ETag, o.Size, o.ModifiedUnix))
	o.Modified = o.Created
	a := &o.Attributes
	a.ETag, a.Checksum, a.Imported = etagOf(reply.ETag), remote.WholeChecksum(h), at.mark.encode()
	a.StorageClass = classOf(h.Get("X-Amz-Storage-Class"))
	if cmp.Or(h.Get("X-Amz-Tagging-Count"), "0") == "0" {
		return o, nil
	}
	tags, err := at.remote.Tags(ctx, at.prefix+key, "") // policies may depend on them
	if noun := ais.NounOf(err); err != nil && noun != remote.NounDenied && noun != remote.NounUnsupported {
		return nil, at.explain(err)
	}
	for _, name := range slices.Sorted(maps.Keys(tags)) {
		a.Tags = append(a.Tags, ais.Pair{Name: name, Value: tags[name]})
	}
	return o, nil
}

// etagOf gives an ETag that does not have the form of S3's a digest, and a part count so that no client takes it for an MD5.
func etagOf(text string) ais.ETag {
	if tag, ok := ais.ParseETag(text); ok {
		return tag
	}
	return ais.ETag{Sum: md5.Sum([]byte(text)), Parts: 1}
}

func classOf(text string) string {
	if strings.EqualFold(text, "STANDARD") || ais.IsCachePlaceholder(text) {
		return ""
	}
	return text
}

// objectFailure is the cause of an error about one object, for which a job need not wait.
type objectFailure struct{ error }

// explain turns an error of the remote into the answer to a client. Other errors pass.
func (at *backend) explain(err error) error {
	switch remote.VerdictOf(err) {
	case remote.None:
		return err
	case remote.Absent:
		return ais.NounErrorf(ais.NotFound, ais.NounObject, "the object does not exist")
	case remote.Away:
		return at.unavailable("is unreachable or busy", err)
	case remote.Misconfigured:
		return at.unavailable("cannot be used as it is configured; the node's log has the reason", err)
	}
	switch text := err.Error(); ais.NounOf(err) {
	case remote.NounDenied:
		return ais.NounErrorf(ais.Denied, ais.NounPolicy, "%s", text)
	case remote.NounArchived:
		return ais.NounErrorf(ais.Precondition, ais.NounArchived, "%s", text)
	case remote.NounChanged, remote.NounFailing:
		return at.unavailable("has changed the object or fails for it", objectFailure{err})
	default:
		return ais.Errorf(ais.Invalid, "%s", text)
	}
}

// damaged is the error for a reply that cannot be the object.
func (at *backend) damaged(key, why string) error {
	return at.unavailable("has sent or stored a damaged object", objectFailure{fmt.Errorf("%q %s", key, why)})
}

// unavailable logs the cause, which may name the remote's address, and leaves it out of the message.
func (at *backend) unavailable(says string, cause error) error {
	at.count.errors.Add(1)
	now := time.Now().UnixNano()
	if last := at.count.logged.Load(); now-last > int64(logEvery) && at.count.logged.CompareAndSwap(last, now) {
		at.cache.config.Log.Warn("backend request failed", "bucket", at.bucket.Name, "backend", at.bucket.Backend(), "error", cause)
	}
	return &ais.Error{Kind: ais.Unavailable, Noun: ais.NounBackend, Message: fmt.Sprintf("the backend of bucket %q %s", at.bucket.Name, says), Err: cause}
}
