package aistore

import (
	"crypto/rand"
	"errors"
	"fmt"
	"io"
	"strconv"
	"strings"
	"time"

	"github.com/cespare/xxhash/v2"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/proxy/gate"
)

// pending is what has been appended to an object and is not flushed yet. It is not a multipart upload, because pieces
// may have any size and parts may not.
type pending struct {
	id     string
	bucket ais.BucketID
	key    string
	part   string // the upload and the number, if the pieces form a part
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
	if r.isAboutPart() {
		if on.Upload, err = r.readUpload(); err != nil {
			return err
		}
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
	p, offset, err := r.Scratch.take(on, r.query.Get(parameterUpload)+"/"+r.query.Get(parameterPart), handle)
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

// flush ends an append. It reports whether the object may have changed, after which a second flush would append twice.
func (r *request) flush(on gate.Resource, tail *scratchFile) (changed bool, err error) {
	sum, err := r.readChecksum()
	if err != nil {
		return false, err
	}
	if r.isAboutPart() {
		err = r.flushPart(on, tail, sum)
		return err == nil, err
	}
	return r.rewrite(on, revision{tail: tail, sum: sum})
}

// take returns the append that a handle names and the handle's offset, or a new append for "". The caller has it alone,
// and ends with keep or by closing its file.
func (s *Scratch) take(on gate.Resource, part, handle string) (*pending, int64, error) {
	if handle == "" {
		file, err := s.create()
		if err != nil {
			return nil, 0, fmt.Errorf("append: %w", err)
		}
		return &pending{id: rand.Text(), bucket: on.Bucket.ID, key: on.Key, part: part, file: file}, 0, nil
	}
	id, number, _ := strings.Cut(handle, "-")
	offset, err := strconv.ParseInt(number, 10, 64)
	s.mu.Lock()
	defer s.mu.Unlock()
	p := s.appends[id]
	if err != nil || p == nil || p.bucket != on.Bucket.ID || p.key != on.Key || p.part != part {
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
