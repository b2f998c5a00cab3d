package s3

import (
	"bytes"
	"context"
	"encoding/json"
	"io"
	"net/url"
	"slices"
	"strings"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/policy"
	"github.com/ais/ais/proxy/events/watch"
	"github.com/ais/ais/proxy/gate"
)

const (
	listenersMax = 128 // per node
	listenPoll   = 200 * time.Millisecond
	listenPing   = 5 * time.Second // an empty message, which also detects a client that has left
)

// listen is MinIO's ListenBucketNotification: a stream of JSON lines with the events of a bucket, or of all buckets.
func (r *request) listen() error {
	l := &listener{h: r.h, request: r.ctx, ctx: r.context(), bucket: r.bucket, prefix: r.arg("prefix"), suffix: r.arg("suffix"), caller: r.h.gate.NewCaller()}
	for _, name := range r.args.PeekMulti("events") {
		if !bytes.HasPrefix(name, []byte("s3:")) {
			return failArgument("Event names begin with s3:.", "events", string(name))
		}
		l.events = append(l.events, string(name))
	}
	facts := r.caller.Record()
	facts["s3:prefix"] = l.prefix
	l.caller.Reset(l.ctx, r.identity, facts, r.now())
	var id ais.BucketID
	if r.bucket != nil {
		if err := l.allow(r.bucket.RequestName(), r.bucket.ID); err != nil {
			return err
		}
		id = r.bucket.ID
	}
	var err error
	if r.h.listeners.Add(1) > listenersMax {
		err = failWith(codeSlowDown, "This node already serves "+itoa(listenersMax)+" event streams.")
	} else {
		l.subscription, err = watch.Subscribe(l.ctx, r.h.config.Watch, id)
	}
	if err != nil {
		r.h.listeners.Add(-1)
		return err
	}
	l.send(nil)
	r.ctx.Response.Header.SetContentType("text/event-stream")
	r.set(headerCacheControl, "no-store")
	r.set("X-Accel-Buffering", "no")
	r.ctx.Response.SetBodyStream(l, -1)
	return nil
}

// listener is the body of the response. The connection's goroutine reads it.
type listener struct {
	h              *Handler
	request        *fasthttp.RequestCtx
	ctx            context.Context
	caller         *gate.Caller
	subscription   *watch.Subscription
	bucket         *ais.Bucket // nil: all
	events         []string
	prefix, suffix string
	unread         bytes.Buffer
	sent           time.Time
}

// allow requires the permission to list, because events disclose keys.
func (l *listener) allow(name string, id ais.BucketID) error {
	b, err := l.h.gate.Readable(name)
	if err != nil || b.ID != id {
		return fail(codeNoSuchBucket)
	}
	if err := l.caller.Allow(gate.ListBucket, gate.Resource{Bucket: b}); err != nil {
		return err
	}
	return l.caller.NotDenied("s3:ListenBucketNotification", gate.Resource{Bucket: b})
}

func (l *listener) Read(p []byte) (int, error) {
	for l.unread.Len() == 0 {
		if !l.poll() {
			return 0, io.EOF
		}
	}
	return l.unread.Read(p)
}

// poll waits for the next round of events and reports whether the stream continues.
func (l *listener) poll() bool {
	if flow.Sleep(l.ctx, listenPoll) != nil {
		return false
	}
	events, err := l.subscription.Next(l.ctx)
	if err != nil {
		l.h.config.Log.Warn("cannot close an event stream", "err", err)
		return false
	}
	if httpserver.Draining(l.request) || l.caller.Renew(time.Now()) != nil || l.bucket != nil && l.allow(l.bucket.Name, l.bucket.ID) != nil {
		return false
	}
	for i := range events {
		if e := &events[i]; l.wants(e) && l.allow(e.BucketName, e.Bucket) == nil {
			l.send([]any{l.record(e)})
		}
	}
	if time.Since(l.sent) > listenPing {
		l.send(nil)
	}
	return true
}

func (l *listener) wants(e *watch.Event) bool {
	return strings.HasPrefix(e.Key, l.prefix) && strings.HasSuffix(e.Key, l.suffix) &&
		slices.ContainsFunc(l.events, func(pattern string) bool { return matchWildcard(pattern, e.Name) })
}

func (l *listener) record(e *watch.Event) map[string]any {
	key := e.Key
	if strings.Contains(key, "%2F") { // mc decodes exactly these keys
		key = url.QueryEscape(key)
	}
	return map[string]any{
		"eventVersion": "2.0", "eventSource": "aws:s3", "awsRegion": l.h.config.Region, "eventName": e.Name,
		"eventTime": string(appendISOTime(nil, e.Time.UnixMilli())),
		"s3": map[string]any{
			"s3SchemaVersion": "1.0",
			"bucket":          map[string]any{"name": e.BucketName, "arn": policy.ResourcePrefix + e.BucketName},
			"object": map[string]any{"key": key, "size": e.Size, "eTag": e.ETag, "versionId": e.Version, "sequencer": e.Sequencer,
				"contentType": e.ContentType, "userMetadata": e.User},
		},
	}
}

func (l *listener) send(records []any) {
	_ = json.NewEncoder(&l.unread).Encode(map[string]any{"Records": records}) // strings and numbers into memory
	l.sent = time.Now()
}

// Close is called once the response has ended.
func (l *listener) Close() error {
	if l.subscription != nil {
		l.subscription = nil
		l.h.listeners.Add(-1)
	}
	return nil
}
