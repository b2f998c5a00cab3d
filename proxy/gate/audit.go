package gate

import (
	"strconv"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/access"
	"github.com/ais/ais/internal/auditlog"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
)

// Begin is Reset for the request of a client. If the request is logged, the caller writes its identity and its decisions
// into the record until Release, so that no front end has to.
func (c *Caller) Begin(ctx *fasthttp.RequestCtx, id auth.Identity, facts Facts, now time.Time) {
	c.Reset(httpserver.Context(ctx), id, facts, now)
	c.attended = httpserver.Attended(ctx)
	c.trace = httpserver.RecordOf(ctx)
	if id.User != nil {
		c.trace.SetUser(id.User.Name)
	}
	c.record = auditlog.From(ctx)
	c.request.Why = nil
	if c.record != nil {
		c.request.Why = &c.why
		Identify(c.record, id, nil)
	}
}

// logDecision records the last decision, whose result is err, and returns err.
func (c *Caller) logDecision(err error) error {
	if c.record == nil || err != nil && !ais.IsKind(err, ais.Denied) {
		return err
	}
	q := &c.request
	d := auditlog.Decision{Action: q.Action, Allowed: err == nil, By: c.why.String()}
	if q.Bucket != nil {
		d.Bucket = auditlog.Clip(q.Bucket.Name, ais.BucketMax)
	}
	c.record.AddCheck(d, auditlog.Clip(q.Key, ais.NameMax))
	return err
}

// settle records a decision on the cluster that no policy takes part in, and returns its result err.
func (c *Caller) settle(action string, by access.Source, err error) error {
	c.ask(action, Resource{})
	c.why = access.Reason{Source: by}
	return c.logDecision(err)
}

// LogDelete records the outcome for one key of many. DeleteAll does so for the keys that it is given.
func (c *Caller) LogDelete(key string, err error) {
	if c.record != nil {
		c.record.AddDelete(key, err == nil)
	}
}

// LogBatch records the first entry and the size of a batch, which its URL does not show.
func (a Ahead) LogBatch(bucket, key string, entries int) {
	a.Caller.trace.SetBucket(bucket)
	if r := a.Caller.record; r != nil {
		r.Bucket = auditlog.Clip(bucket, ais.BucketMax)
		r.Key = auditlog.Clip(key, ais.NameMax)
		r.SetParam("entries", []byte(strconv.Itoa(entries)))
	}
}

// Identify puts the result of an authentication into an audit record, which may be nil.
func Identify(r *auditlog.Record, id auth.Identity, err error) {
	if r == nil {
		return
	}
	if err != nil {
		r.Sender = auditlog.Sender{Auth: auditlog.AuthFailed}
		// A wrong signature implies that the key exists. An unknown key may be a secret in the wrong field.
		for _, d := range auth.DetailsOf(err) {
			if d.Name == "AWSAccessKeyId" && auth.ReasonOf(err) == auth.SignatureMismatch {
				r.AccessKey = d.Value
			}
		}
		return
	}
	r.Sender = auditlog.Sender{Auth: id.Kind.String(), AccessKey: id.AccessKey}
	if id.User != nil {
		r.User = id.User.Name
	}
	if id.Session != nil {
		r.AccessKey, r.Session = id.Session.Parent, id.Session.Name
	}
	if access.IsLogin(r.AccessKey) {
		r.Person = id.User.DisplayName
	}
}
