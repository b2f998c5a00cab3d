package notify

import (
	"bytes"
	"context"
	"crypto/md5"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"net/textproto"
	"net/url"
	"slices"
	"strings"
	"sync/atomic"
	"time"

	"github.com/ais/ais"
)

// Bucket is the bucket that events wait in.
const Bucket = "ais-events"

const (
	keepTries = 8       // names that are tried for one event: the slot of one may be on its way to another home
	nameTries = 1 << 16 // numbers that are tried until a name has its home here
)

// timeLayout is that of AWS, which always has three decimals.
const timeLayout = "2006-01-02T15:04:05.000Z"

// Event is a change of an object.
type Event struct {
	Name    string // CreatedPut and so on
	Object  string
	Version ais.VersionID
	Size    int64
	ETag    string
	By      string    // who made the change; "" if that is not known
	Stamp   ais.Stamp // orders the changes of a name
	// Attributes are those of the object; nil for a delete.
	Attributes *ais.Attributes

	// These identify the client's request. They are empty for a change that the cluster made itself.
	SourceIP  string
	RequestID string // x-amz-request-id
	HostID    string // x-amz-id-2
}

// Created is the event of an object that was written or read.
func Created(name string, o *ais.Object) Event {
	return Event{Name: name, Object: o.Name, Version: o.Version, Size: o.Size, ETag: o.Attributes.ETag.String(), By: o.Attributes.Owner, Stamp: o.Modified,
		Attributes: &o.Attributes}
}

// Metadata returns the object's content type, and its user metadata by header name, as in MinIO's events.
func (e *Event) Metadata() (contentType string, user map[string]string) {
	if e.Attributes == nil {
		return "", nil
	}
	user = map[string]string{}
	for _, p := range e.Attributes.User {
		user[textproto.CanonicalMIMEHeaderKey("x-amz-meta-"+p.Name)] = p.Value
	}
	if contentType = e.Attributes.ContentType; contentType != "" {
		user["content-type"] = contentType
	}
	return contentType, user
}

// Removed is the event of a delete.
func Removed(r *ais.DeleteRequest, done ais.DeleteResult) Event {
	e := Event{Name: RemovedDelete, Object: r.Name, Version: done.Version, Stamp: done.Modified}
	switch {
	case r.Freeing:
		e.Name = UndoExpired
	case r.Version == nil && done.DeleteMarker:
		e.Name = RemovedMarker
	}
	return e
}

// OutboxConfig is what an Outbox is made of.
type OutboxConfig struct {
	Node   ais.NodeID
	Region func() string
	// Bucket gives the bucket Bucket, and makes it where it is not there yet.
	Bucket func(context.Context) (*ais.Bucket, error)
	// Here reports whether this node is the home of a name.
	Here func(b *ais.Bucket, name string) bool
	Put  func(context.Context, *ais.PutRequest) (*ais.Object, error)
	Now  func() time.Time
}

// Outbox keeps events until they are told. It is safe for any number of goroutines.
type Outbox struct {
	config OutboxConfig
	number atomic.Uint64
}

// NewOutbox makes an Outbox.
func NewOutbox(c OutboxConfig) *Outbox { return &Outbox{config: c} }

// Keep stores an event for every destination that is to be told of it. After an error the change that it is about must not be
// acknowledged.
func (o *Outbox) Keep(ctx context.Context, b *ais.Bucket, e Event) error {
	return o.KeepFor(ctx, b, e, func(string) bool { return true })
}

// KeepFor is Keep for the destinations that takes accepts. It asks once for each event.
func (o *Outbox) KeepFor(ctx context.Context, b *ais.Bucket, e Event, takes func(destination string) bool) error {
	text := b.Properties[Property]
	if text == "" {
		return nil
	}
	c, err := Parse([]byte(text))
	if err != nil {
		return ais.Errorf(ais.Internal, "bucket %q: %w", b.Name, err)
	}
	var told []string // by MinIO's rules, of which all that match cause one event for each destination
	for i := range c.Rules {
		r := &c.Rules[i]
		if !r.wants(e.Name, e.Object) || r.ofMinIO() && slices.Contains(told, r.destination()) {
			continue
		}
		if r.ofMinIO() {
			told = append(told, r.destination())
		}
		if !takes(r.destination()) {
			continue
		}
		body, err := json.Marshal(o.message(b, r, &e))
		if err == nil {
			err = o.put(ctx, r.destination(), placeOf(b, &e), body)
		}
		if err != nil {
			return ais.Errorf(ais.Unavailable, "the change succeeded, but its event could not be stored: %w", err)
		}
	}
	return nil
}

// Destinations returns those for which Keep would store an event of this name about a key.
func (o *Outbox) Destinations(b *ais.Bucket, name, key string) (ids []string) {
	text := b.Properties[Property]
	if text == "" {
		return nil
	}
	c, err := Parse([]byte(text))
	if err != nil {
		return nil // Keep reports it
	}
	for i := range c.Rules {
		if r := &c.Rules[i]; r.wants(name, key) {
			ids = append(ids, r.destination())
		}
	}
	return ids
}

// put stores the body of a request that is to be sent.
func (o *Outbox) put(ctx context.Context, destination, place string, body []byte) error {
	b, err := o.config.Bucket(ctx)
	if err != nil {
		return err
	}
	for try := 1; ; try++ {
		name, err := o.name(b, destination, place)
		if err != nil {
			return err
		}
		_, err = o.config.Put(ctx, &ais.PutRequest{Bucket: b, Name: name, Size: int64(len(body)), Body: bytes.NewReader(body),
			Seal: func() (ais.Attributes, error) {
				return ais.Attributes{ETag: ais.ETag{Sum: md5.Sum(body)}, ContentType: "application/json"}, nil
			}})
		if err == nil || try == keepTries || ctx.Err() != nil {
			return err
		}
	}
}

// name gives a name that is not taken and of which this node is the home: then an event costs no way to another one.
func (o *Outbox) name(b *ais.Bucket, destination, place string) (string, error) {
	now := o.config.Now().UnixMilli()
	for range nameTries {
		name := fmt.Sprintf("%s/%012x-%s-%s-%x", destination, now, place, o.config.Node, o.number.Add(1))
		if o.config.Here(b, name) {
			return name, nil
		}
	}
	return "", ais.Errorf(ais.Unavailable, "this node is not the home of any slot")
}

// message is the body of a request: the record of AWS, and beside it what receivers of MinIO's events look for.
type message struct {
	EventName string   `json:"EventName"`
	Key       string   `json:"Key"` // bucket and object
	Records   []record `json:"Records"`
}

type record struct {
	EventVersion string    `json:"eventVersion"`
	EventSource  string    `json:"eventSource"`
	Region       string    `json:"awsRegion"`
	Time         string    `json:"eventTime"`
	Name         string    `json:"eventName"`
	By           principal `json:"userIdentity"`
	Request      struct {
		SourceIP string `json:"sourceIPAddress"`
	} `json:"requestParameters"`
	Response struct {
		RequestID string `json:"x-amz-request-id"`
		HostID    string `json:"x-amz-id-2"`
	} `json:"responseElements"`
	S3 struct {
		SchemaVersion string `json:"s3SchemaVersion"`
		Rule          string `json:"configurationId"`
		Bucket        struct {
			Name  string    `json:"name"`
			Owner principal `json:"ownerIdentity"`
			ARN   string    `json:"arn"`
		} `json:"bucket"`
		Object struct {
			Key       string `json:"key"` // encoded as in a query
			Size      *int64 `json:"size,omitempty"`
			ETag      string `json:"eTag,omitempty"`
			Version   string `json:"versionId,omitempty"`
			Sequencer string `json:"sequencer"`

			ContentType string            `json:"contentType,omitempty"`
			User        map[string]string `json:"userMetadata,omitempty"`
		} `json:"object"`
	} `json:"s3"`
}

type principal struct {
	ID string `json:"principalId"`
}

func (o *Outbox) message(b *ais.Bucket, r *Rule, e *Event) message {
	x := record{EventVersion: "2.1", EventSource: "aws:s3", Region: o.config.Region(), Time: o.config.Now().UTC().Format(timeLayout),
		Name: strings.TrimPrefix(e.Name, "s3:"), By: principal{e.By}}
	if r.ofMinIO() || !strings.HasSuffix(r.Queue, ":webhook") { // the consumers of a broker were also written for MinIO's values
		x.EventVersion = "2.0"
		x.EventSource = "minio:s3"
		x.Name = e.Name
	}
	x.Request.SourceIP, x.Response.RequestID, x.Response.HostID = e.SourceIP, e.RequestID, e.HostID
	x.S3.SchemaVersion, x.S3.Rule = "1.0", r.ID
	x.S3.Bucket.Name, x.S3.Bucket.Owner.ID, x.S3.Bucket.ARN = b.Name, b.Owner, "arn:aws:s3:::"+b.Name
	object := &x.S3.Object
	object.Key, object.ETag, object.Sequencer = url.QueryEscape(e.Object), e.ETag, hex.EncodeToString(e.Stamp[:])
	object.ContentType, object.User = e.Metadata()
	if e.ETag != "" {
		object.Size = &e.Size
	}
	if !e.Version.IsNull() {
		object.Version = e.Version.String()
	}
	return message{EventName: e.Name, Key: b.Name + "/" + e.Object, Records: []record{x}}
}
