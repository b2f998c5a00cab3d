package remote

import (
	"cmp"
	"context"
	"crypto/md5"
	"io"
	"maps"
	"net/http"
	"net/http/httptrace"

	"github.com/ais/ais"
)

// Transfer is the upload of one object, for replication, archiving or a cached bucket.
//
//	source ── in order: wait for room, read, hash ──► up to partsAtOnce requests ── compare each answer ──► complete, compare
type Transfer struct {
	Key        string
	Header     http.Header
	Conditions http.Header // of the request that makes the object visible

	// The source is Object for a job, or Body for a client. Body is read once and to its end, and the object does not become
	// visible if that fails.
	Object ais.ObjectReader
	Body   io.Reader
	Size   int64          // -1 if only the end of Body tells; then the object has parts if it is large
	Parts  []int64        // their sizes; nil for one request
	MD5    [md5.Size]byte // of the bytes of one request, if it is known

	// The others are optional. An error of a function ends the transfer, which returns it unchanged.
	Hash  io.Writer               // gets all bytes once, in order
	Pace  func(bytes int64) error // is told of the bytes that are about to travel, and may wait
	Alive func() error            // is called as bytes move, by any goroutine, and before the object becomes visible
	Trace *httptrace.ClientTrace  // follows the requests that change the object
}

// Send carries out a transfer, and verifies the object by whatever the store offers. If the store has other bytes, it
// removes them and fails with kind Corrupt.
func (b Bucket) Send(ctx context.Context, t Transfer) (Receipt, error) {
	u := b.newUpload(t)
	first, err := u.source.next(ctx)
	if err != nil {
		return Receipt{}, err
	}
	send := u.sendWhole
	if t.Parts != nil || !u.source.ended {
		send = u.sendParts
	}
	receipt, sent, err := send(ctx, first)
	if err != nil {
		return Receipt{}, err
	}
	return receipt, u.verify(ctx, receipt, sent)
}

// SendPart is Send for one part of an upload that the caller completes. It ignores t.Header.
func (b Bucket) SendPart(ctx context.Context, t Transfer, upload string, number int) (Receipt, error) {
	u := b.newUpload(t)
	p, err := u.source.next(ctx)
	if err != nil {
		return Receipt{}, err
	}
	return u.sendPart(ctx, upload, number, p)
}

// SendEach calls send for the parts of an object side by side, within the bound of Send. It is for the protocol between two ais
// clusters, which has its own requests and checks. content may be read by all calls at once.
func (b Bucket) SendEach(ctx context.Context, object ais.ObjectReader, sizes []int64, send func(ctx context.Context, i int, content ais.ObjectReader) error) error {
	crew, content := newCrew(ctx), share(object)
	for i := 0; i < len(sizes) && crew.ctx.Err() == nil; i++ {
		leave := b.client.flights.jobs.enter(crew.ctx, sizes[i])
		if leave == nil {
			break
		}
		crew.start(func(ctx context.Context) error {
			defer leave()
			return send(ctx, i, content)
		})
	}
	err := crew.finish(nil)
	if ctx.Err() != nil {
		return b.client.canceled(ctx)
	}
	return err
}

// upload is a transfer in progress.
type upload struct {
	Transfer
	bucket Bucket
	source *source
}

func (b Bucket) newUpload(t Transfer) *upload {
	if t.Hash == nil {
		t.Hash = io.Discard
	}
	if t.Pace == nil {
		t.Pace = func(int64) error { return nil }
	}
	if t.Alive == nil {
		t.Alive = func() error { return nil }
	}
	u := &upload{Transfer: t, bucket: b}
	u.source = newSource(b.client, &u.Transfer)
	return u
}

// changing returns the context for a request that changes the object.
func (u *upload) changing(ctx context.Context) context.Context {
	if u.Trace == nil {
		return ctx
	}
	return httptrace.WithClientTrace(ctx, u.Trace)
}

func (u *upload) sendWhole(ctx context.Context, p *piece) (Receipt, sums, error) {
	defer p.free()
	if err := u.Alive(); err != nil {
		return Receipt{}, sums{}, err
	}
	header := http.Header{}
	maps.Copy(header, u.Header)
	maps.Copy(header, u.Conditions)
	content := p.Content
	if len(u.Conditions) > 0 && u.Object == nil { // a repeat could fail on the object that the first try has made; a job looks again
		content.Body = &stream{Reader: content.Body}
	}
	receipt, err := u.bucket.put(u.changing(ctx), u.Key, header, content)
	return receipt, p.sums(), err
}

func (u *upload) sendParts(ctx context.Context, first *piece) (receipt Receipt, sent sums, err error) {
	id, err := u.bucket.CreateUpload(ctx, u.Key, u.Header)
	if err != nil {
		first.free()
		return receipt, sent, err
	}
	defer func() {
		if err != nil {
			u.abort(ctx, id)
		}
	}()
	pieces, err := u.sendAll(ctx, id, first)
	if err != nil {
		return receipt, sent, err
	}
	if err := u.Alive(); err != nil {
		return receipt, sent, err
	}
	parts := make([]Part, len(pieces))
	for i, p := range pieces {
		parts[i] = Part{Number: i + 1, ETag: p.etag}
	}
	receipt, err = u.bucket.complete(u.changing(ctx), u.Key, id, parts, u.Conditions)
	return receipt, sumsOfParts(pieces), err
}

// sentPart is a part that the store has confirmed.
type sentPart struct {
	sums
	etag string
}

// sendAll reads the parts in order, and sends them side by side.
func (u *upload) sendAll(ctx context.Context, id string, p *piece) (parts []*sentPart, err error) {
	crew := newCrew(ctx)
	for p != nil {
		part, piece, number := new(sentPart), p, len(parts)+1
		parts = append(parts, part)
		crew.start(func(ctx context.Context) error {
			receipt, err := u.sendPart(ctx, id, number, piece)
			*part = sentPart{piece.sums(), receipt.ETag}
			return err
		})
		if piece.streamed() { // the next part begins where this request stops reading
			crew.running.Wait()
		}
		p, err = u.source.next(crew.ctx)
	}
	err = crew.finish(err)
	if ctx.Err() != nil {
		return nil, u.bucket.client.canceled(ctx)
	}
	return parts, err
}

func (u *upload) sendPart(ctx context.Context, id string, number int, p *piece) (Receipt, error) {
	defer p.free()
	receipt, err := u.bucket.PutPart(ctx, u.Key, id, number, p.Content)
	if err == nil && p.sums().compare(receipt.header) == differs {
		err = u.damaged()
	}
	return receipt, err
}

func (u *upload) abort(ctx context.Context, id string) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkMax)
	defer cancel()
	_ = u.bucket.Abort(ctx, u.Key, id) // a failure costs only space
}

// verify compares the new object with what was sent. If the answer to the upload does not confirm it, the object is read back.
// That is not needed if the store has checked a digest and hides its own, as with SSE-KMS.
func (u *upload) verify(ctx context.Context, receipt Receipt, sent sums) error {
	found := sent.compare(receipt.header)
	if found == agrees || found == unknown && sent.checked && Encrypted(receipt.header) {
		return nil
	}
	same, err := u.readBack(ctx, receipt, sent)
	switch {
	case same:
		return nil
	case VerdictOf(err) == Absent, ais.NounOf(err) == NounChanged:
		return ais.NounErrorf(ais.Internal, NounFailing, "remote %q has changed the object before it was verified", u.bucket.Remote())
	case err == nil || found == differs:
		return cmp.Or(u.withdraw(ctx, receipt), u.damaged())
	}
	return err
}

func (u *upload) readBack(ctx context.Context, receipt Receipt, sent sums) (same bool, _ error) {
	o, err := u.bucket.Get(ctx, u.Key, Read{ETag: receipt.ETag, Checksum: true})
	if err != nil {
		return false, err
	}
	defer func() { _ = o.Body.Close() }() // it was only read
	if sent.compare(o.Header) == agrees {
		return true, nil
	}
	if err := u.Pace(sent.size); err != nil {
		return false, err
	}
	got := newTally(false)
	if _, err := io.Copy(got, &watched{ReadSeeker: &stream{Reader: o.Body}, alive: u.Alive}); err != nil {
		return false, err
	}
	return got.sums().sameBytes(sent), nil
}

// withdraw deletes a damaged object. Deleting its version brings back the one before; if that is refused, a delete marker hides it.
func (u *upload) withdraw(ctx context.Context, receipt Receipt) error {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), checkMax)
	defer cancel()
	ctx = u.changing(ctx)
	version := receipt.header.Get("X-Amz-Version-Id")
	if version != "" && u.bucket.delete(ctx, u.Key, ofVersion(version), nil) == nil {
		return nil
	}
	err := u.bucket.DeleteIf(ctx, u.Key, `"`+receipt.ETag+`"`)
	if err == nil || ais.NounOf(err) == NounChanged {
		return nil
	}
	return ais.NounErrorf(ais.Corrupt, NounFailing, "remote %q has stored other bytes than were sent, and keeps them: %w", u.bucket.Remote(), err)
}

func (u *upload) damaged() error {
	return ais.NounErrorf(ais.Corrupt, NounFailing, "remote %q has stored other bytes than were sent", u.bucket.Remote())
}
