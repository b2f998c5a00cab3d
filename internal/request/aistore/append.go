package aistore

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"sync"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/auth"
	"github.com/ais/ais/internal/request/gate"
)

// pending is what has been appended to an object and is not flushed yet. It is not a multipart upload, because pieces
// may have any size and parts may not.
type pending struct {
	id     string
	bucket ais.BucketID
	key    string
	file   *scratchFile
	used   time.Time

	// The last piece, by which a repeated request is recognized.
	lastOffset int64
	lastSum    uint64
	incomplete bool // a piece has failed, and none has arrived since
}

// handle names the append and its length, so that a lost or repeated piece is noticed.
func (p *pending) handle() string { return p.id + "-" + strconv.FormatInt(p.file.size, 10) }

// appendToObject takes one piece. The object changes only at the flush.
func (r *request) appendToObject(on gate.Resource) (err error) {
	step, handle := r.query.Get("append_type"), r.query.Get("append_handle")
	if step != "append" && step != "flush" {
		return ais.Errorf(ais.Invalid, "append_type %.32q: want append or flush", step)
	}
	if err := r.caller.Precheck(gate.PutObject, on); err != nil {
		return err
	}
	if step == "flush" && handle == "" { // a client that repeated the request would append twice
		return ais.Errorf(ais.Invalid, "a flush needs the handle from an append")
	}
	body, _, err := r.openBody()
	if err != nil {
		return err
	}
	p, offset, err := r.Scratch.take(on, handle)
	if err != nil {
		return err
	}
	err = p.add(offset, body)
	ended := err != nil && handle == "" // the client has no handle for it
	switch {
	case err != nil || step == "append":
	case p.incomplete: // the Python SDK flushes a file when it closes it, even after a write has failed
		ended, err = true, ais.Errorf(ais.Invalid, "the last piece was not received, so the append is dropped and the object is unchanged")
	default:
		ended, err = r.flush(on, p.file)
	}
	if ended {
		_ = p.file.Close() // its content is stored or given up
		return err
	}
	r.ctx.Response.Header.Set("Ais-Append-Handle", p.handle())
	r.Scratch.keep(p)
	return err
}

// add stores a piece whole or not at all.
func (p *pending) add(offset int64, body *auth.Body) error {
	repeated, before, sum := offset != p.file.size, p.file.size, xxhash.New()
	to := io.MultiWriter(sum, p.file)
	if repeated {
		to = sum
	}
	n, err := io.Copy(to, body)
	if err == nil {
		err = body.Finish()
	}
	switch {
	case err != nil:
		p.incomplete = true
		err = errors.Join(err, p.file.truncate(before))
	case repeated && (offset != p.lastOffset || offset+n != before || sum.Sum64() != p.lastSum):
		err = ais.Errorf(ais.Invalid, "the append handle is outdated: use the one from the last reply")
	case n > 0:
		p.lastOffset, p.lastSum, p.incomplete = offset, sum.Sum64(), false
	}
	return err
}

// flush replaces the object by its content followed by tail, unless somebody else writes it meanwhile. It reports whether
// the object may have changed, after which a second flush would append twice.
func (r *request) flush(on gate.Resource, tail *scratchFile) (changed bool, err error) {
	sum, err := r.readChecksum()
	if err != nil {
		return false, err
	}
	put, kept := &ais.PutRequest{Bucket: on.Bucket, Name: on.Key, Size: tail.size, Body: tail.content()}, ais.Attributes{}
	on.Latest = true // the backend of a cached bucket evaluates the condition
	switch old, err := r.open(on, ""); {
	case ais.IsKind(err, ais.NotFound):
		put.Condition.IfNoneMatchAny = true
	case err != nil:
		return false, err
	default:
		defer func() { _ = old.Close() }() // it was only read
		a := &old.Object().Attributes
		if len(a.Encryption) > 0 && on.Bucket.Properties["encryption"] == "" {
			return false, ais.Errorf(ais.Invalid, "appending would store the object unencrypted, because its bucket has no default encryption")
		}
		head, end, err := r.readOld(on.Bucket, old)
		if err != nil {
			return false, err
		}
		defer end()
		put.Size, put.Body, put.Condition.IfMatch = old.Object().Size+tail.size, io.MultiReader(head, put.Body), []ais.ETag{a.ETag}
		kept = ais.Attributes{ContentType: a.ContentType, CacheControl: a.CacheControl, ContentDisposition: a.ContentDisposition,
			ContentEncoding: a.ContentEncoding, ContentLanguage: a.ContentLanguage, Expires: a.Expires, User: a.User, Tags: a.Tags}
	}
	err = r.store(put, kept, sum, func() error { return nil })
	if ais.IsKind(err, ais.NotFound) && ais.NounOf(err) != ais.NounBucket {
		err = ais.Errorf(ais.Precondition, "the object was deleted during the flush")
	}
	return !ais.IsKind(err, ais.Precondition) && !ais.IsKind(err, ais.StaleMap), err
}

// readOld returns the content of the object that a flush replaces. The caller calls end before it closes old.
func (r *request) readOld(b *ais.Bucket, old ais.ObjectReader) (content io.Reader, end func(), err error) {
	write := func(w io.Writer) error { return old.WriteRange(r.context(), w, 0, old.Object().Size) }
	if !b.Cached() {
		from, to := io.Pipe()
		var reading sync.WaitGroup
		reading.Go(func() { to.CloseWithError(write(to)) })
		return from, func() { _ = from.Close(); reading.Wait() }, nil // closing ends the goroutine, and cannot fail
	}
	// MinIO does not take the body of a conditional write while the same key is being downloaded.
	file, err := r.Scratch.create()
	if err != nil {
		return nil, nil, err
	}
	end = func() { _ = file.Close() } // it was only a copy
	if err := write(file); err != nil {
		end()
		return nil, nil, err
	}
	return file.content(), end, nil
}

// take returns the append that a handle names and the handle's offset, or a new append for "". The caller has it alone,
// and ends with keep or by closing its file.
func (s *Scratch) take(on gate.Resource, handle string) (*pending, int64, error) {
	if handle == "" || s == nil {
		file, err := s.create()
		if err != nil {
			return nil, 0, fmt.Errorf("append: %w", err)
		}
		return &pending{id: rand.Text(), bucket: on.Bucket.ID, key: on.Key, file: file}, 0, nil
	}
	id, number, _ := strings.Cut(handle, "-")
	offset, err := strconv.ParseInt(number, 10, 64)
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.appends[id]
	if err != nil || p == nil || p.bucket != on.Bucket.ID || p.key != on.Key {
		return nil, 0, ais.Errorf(ais.Invalid, "unknown append handle: it is in use or was flushed, an hour has passed without an append, "+
			"or the object's node has changed or restarted; check the object and append again")
	}
	delete(s.appends, id)
	return p, offset, nil
}

func (s *Scratch) keep(p *pending) {
	s.mu.Lock()
	defer s.mu.Unlock()
	p.used, p.file.buffer, s.appends[p.id] = time.Now(), nil, p
}

func (s *Scratch) dropIdle(age time.Duration) {
	var idle []*pending
	s.mu.Lock()
	for id, p := range s.appends {
		if time.Since(p.used) >= age {
			idle = append(idle, p)
			delete(s.appends, id)
		}
	}
	s.mu.Unlock()
	for _, p := range idle {
		_ = p.file.Close() // its content is given up
	}
}
