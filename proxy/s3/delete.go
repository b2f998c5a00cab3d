package s3

import (
	"encoding/xml"
	"errors"
	"math"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

func (r *request) deleteObject() error {
	v, err := r.readVersion()
	if isMissingVersion(err) && !r.hasHeader(headerIfMatch) { // what is not there is deleted
		r.set(headerVersion, r.arg("versionId"))
		r.noContent()
		return nil
	}
	if err != nil {
		return err
	}
	c := r.readCondition(objectConditions)
	if h := r.header(headerIfSize); h != "" {
		size, ok := syntax.ParseDigits(h)
		if !ok {
			return failArgument("Invalid Argument", "x-amz-if-match-size", h)
		}
		c.IfSize = &size
	}
	if h := r.header(headerIfModifiedTime); h != "" {
		unix, ok := parseHTTPTime(h)
		if !ok {
			return failArgument("Invalid Argument", "x-amz-if-match-last-modified-time", h)
		}
		c.IfModifiedTime = unix
	}
	request := &ais.DeleteRequest{Bucket: r.bucket, Name: r.address.key, Version: v, Bypass: r.bypasses(), Condition: c}
	r.markRetry(request)
	result, err := r.deletedAlready(request)
	if result == nil && err == nil {
		var done ais.DeleteOutcome
		if servedAnywhere(request) {
			done = r.caller.DeleteAll([]*ais.DeleteRequest{request})[0]
		} else {
			done.Result, done.Err = r.caller.Delete(request)
		}
		result, err = &done.Result, done.Err
	}
	if v != nil && ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket && !needsObject(&c) {
		result, err = &ais.DeleteResult{Version: *v}, nil
	}
	if err != nil {
		return r.writing(err)
	}
	if result.DeleteMarker {
		r.set(headerDeleteMarker, "true")
	}
	if result.DeleteMarker || v != nil {
		r.setVersion(result.Version)
	}
	r.noContent()
	return nil
}

// servedAnywhere reports whether each repeat of a delete would add a marker. Gateways do not forward such a request
// (proxy.Config.Deletes), because a batch of one key outlasts the death of its home.
func servedAnywhere(d *ais.DeleteRequest) bool {
	return d.Version == nil && d.Bucket.Versioning == ais.VersioningEnabled && !needsObject(&d.Condition)
}

// isMissingVersion reports whether a version id is one of another store.
func isMissingVersion(err error) bool {
	f, ok := errors.AsType[*failure](err)
	return ok && f.code == codeNoSuchVersion
}

// needsObject reports whether a condition has If-Match, which fails where there is no object.
func needsObject(c *ais.Condition) bool { return c.IfMatchAny || len(c.IfMatch) > 0 }

// markRetry keeps the retry of an AWS SDK, which numbers its attempts, from adding a second delete marker.
func (r *request) markRetry(d *ais.DeleteRequest) {
	if r.bucket.Versioning != ais.VersioningEnabled {
		return
	}
	for field := range strings.SplitSeq(r.header("Amz-Sdk-Request"), ";") {
		if text, ok := strings.CutPrefix(strings.TrimSpace(field), "attempt="); ok {
			if n, ok := syntax.ParseDigits(text); ok && n > 1 {
				d.RepeatAfter = ais.MakeStamp(math.MaxUint16, 0, 0, 0) // a new request deletes whatever was written before it
			}
		}
	}
}

// deletedAlready gives the result of a conditional delete of what is not there: without If-Match it succeeds and does
// nothing. A delete marker has no tag and no bytes. nil: the store decides.
func (r *request) deletedAlready(d *ais.DeleteRequest) (*ais.DeleteResult, error) {
	if d.Condition.IsZero() || d.Version != nil {
		return nil, nil
	}
	err := r.caller.Probe(d, d.Name != r.address.key || servedAnywhere(d))
	switch noun := ais.NounOf(err); {
	case err == nil || !ais.IsKind(err, ais.NotFound):
		return nil, err
	case noun == ais.NounMarker && (needsObject(&d.Condition) || d.Condition.IfSize != nil && *d.Condition.IfSize != 0 || d.Condition.IfModifiedTime != 0):
		return nil, ais.NounErrorf(ais.Precondition, headerIfMatch, "the object is deleted")
	case needsObject(&d.Condition):
		return nil, nil // the store refuses it
	}
	return &ais.DeleteResult{}, nil
}

const (
	deleteMax     = 1000    // objects in one DeleteObjects
	deleteBodyMax = 4 << 20 // bytes of its document
)

// deleteDocument is the body of DeleteObjects.
type deleteDocument struct {
	XMLName xml.Name       `xml:"Delete"`
	Quiet   bool           `xml:"Quiet,omitempty"`
	Objects []deleteTarget `xml:"Object"`
}

type deleteTarget struct {
	Key              string `xml:"Key"`
	VersionID        string `xml:"VersionId"`
	ETag             string `xml:"ETag"`
	LastModifiedTime string `xml:"LastModifiedTime"`
	Size             *int64 `xml:"Size"`
}

// parseDelete reads the body of DeleteObjects.
func parseDelete(b []byte) (*deleteDocument, error) {
	var d deleteDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if len(d.Objects) == 0 || len(d.Objects) > deleteMax {
		return nil, fail(codeMalformedXML)
	}
	return &d, nil
}

func (r *request) deleteObjects() error {
	want, err := r.readDigests()
	if err != nil {
		return err
	}
	if want.md5 == nil && want.algorithm == ais.ChecksumNone {
		return failWith(codeInvalidRequest, "Missing required header for this request: Content-MD5 OR x-amz-checksum-*")
	}
	document, err := r.readDocument(deleteBodyMax, want)
	if err != nil {
		return err
	}
	d, err := parseDelete(document)
	if err != nil {
		return err
	}
	done := r.deleteAll(d.Objects)
	for _, o := range done {
		// Clients retry a 503, but not an error inside a 200. The kind must not be StaleMap: other keys are deleted.
		if o.Err != nil && failureOf(o.Err).code == codeServiceUnavailable && ais.NounOf(o.Err) != ais.NounLost {
			return ais.Errorf(ais.Unavailable, "%w", o.Err)
		}
	}
	p := r.h.newPage()
	p.b = appendDocument(p.b, "DeleteResult")
	for i := range done {
		if done[i].Err == nil {
			if !d.Quiet {
				p.b = r.appendDeleted(p.b, &d.Objects[i], done[i].Result)
			}
			continue
		}
		p.b = r.appendDeleteError(p.b, &d.Objects[i], done[i].Err)
	}
	p.b = appendClose(p.b, "DeleteResult")
	p.send(r)
	return nil
}

// deleteAll deletes what may be deleted, and says of each object what became of it.
func (r *request) deleteAll(targets []deleteTarget) []ais.DeleteOutcome {
	done := make([]ais.DeleteOutcome, len(targets))
	requests, which := make([]*ais.DeleteRequest, 0, len(targets)), make([]int, 0, len(targets))
	for i := range targets {
		request, err := r.readTarget(&targets[i])
		if isMissingVersion(err) && targets[i].ETag == "" {
			done[i].Err = r.caller.Allow(gate.DeleteObject, gate.Resource{Bucket: r.bucket, Key: gate.StoredKey(r.bucket, targets[i].Key), Version: new(ais.VersionID), Remote: true})
			r.caller.LogDelete(targets[i].Key, done[i].Err)
			continue
		}
		if err == nil {
			var result *ais.DeleteResult
			if result, err = r.deletedAlready(request); result != nil {
				r.caller.LogDelete(targets[i].Key, nil)
				continue
			}
		}
		if err != nil {
			done[i].Err = err
			r.caller.LogDelete(targets[i].Key, err)
			continue
		}
		requests, which = append(requests, request), append(which, i)
	}
	if len(requests) == 0 {
		return done
	}

	for k, o := range r.caller.DeleteAll(requests) {
		done[which[k]] = o
	}
	return done
}

// readTarget makes a request of one object of the document.
func (r *request) readTarget(t *deleteTarget) (*ais.DeleteRequest, error) {
	if t.Key == "" {
		return nil, failWith(codeInvalidArgument, "The key must not be empty")
	}
	if err := checkKey(t.Key); err != nil {
		return nil, err
	}
	request := &ais.DeleteRequest{Bucket: r.bucket, Name: gate.StoredKey(r.bucket, t.Key), Bypass: r.bypasses()}
	if t.VersionID != "" {
		v, err := r.versionIn(r.bucket, request.Name, t.VersionID)
		if err != nil {
			return nil, err
		}
		request.Version = &v
	}
	if t.ETag != "" {
		request.Condition.IfMatch, request.Condition.IfMatchAny = parseTags(t.ETag, false)
	}
	if t.LastModifiedTime != "" {
		unix, ok := parseHTTPTime(t.LastModifiedTime)
		if !ok {
			return nil, fail(codeInvalidArgument)
		}
		request.Condition.IfModifiedTime = unix
	}
	request.Condition.IfSize = t.Size
	r.markRetry(request)
	return request, nil
}

func (r *request) appendDeleted(b []byte, t *deleteTarget, result ais.DeleteResult) []byte {
	b = appendOpen(b, "Deleted")
	b = appendElement(b, "Key", t.Key)
	if t.VersionID != "" {
		b = appendElement(b, "VersionId", t.VersionID)
	}
	if result.DeleteMarker {
		b = appendBoolElement(b, "DeleteMarker", true)
		b = appendElement(b, "DeleteMarkerVersionId", result.Version.String())
	}
	return appendClose(b, "Deleted")
}

func (r *request) appendDeleteError(b []byte, t *deleteTarget, err error) []byte {
	f := failureOf(err)
	a := &answers[f.code]
	if a.status >= 500 {
		r.logFailure(f)
	}
	message := f.message
	if message == "" {
		message = a.message
	}
	b = appendOpen(b, "Error")
	b = appendElement(b, "Key", t.Key)
	if t.VersionID != "" {
		b = appendElement(b, "VersionId", t.VersionID)
	}
	b = appendElement(b, "Code", a.name)
	b = appendElement(b, "Message", message)
	return appendClose(b, "Error")
}
