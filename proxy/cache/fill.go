package cache

import (
	"cmp"
	"context"
	"errors"
	"io"
	"net/http"
	"sync"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact/remote"
)

var (
	// errAgain sends a reader back to the local store.
	errAgain = errors.New("the key has changed")
	errBusy  = ais.Errorf(ais.Unavailable, "the key is being written, or the node has too many fills")
)

// fill is one download of an object, which its readers share and which is stored if it can be.
type fill struct {
	home    *home
	at      *backend
	key     string
	window  window
	cancel  context.CancelFunc // ends the download
	abandon context.CancelFunc // ends only the storing

	opened  chan struct{} // the next three fields are set
	object  *ais.Object
	etag    string
	openErr error

	settled  chan struct{} // the storing has ended, storeErr is set and the key is free
	storeErr error
}

// join returns the running fill of a key or a new one, once the remote has answered. The caller calls leave. replace is
// set if there is a local object that cannot be served.
func (h *home) join(ctx context.Context, b *ais.Bucket, key string, replace bool) (*fill, error) {
	if err := h.cache.checkHome(b, key); err != nil {
		return nil, err
	}
	at, err := h.cache.connect(ctx, b, key)
	if err != nil {
		return nil, err
	}
	f := &fill{home: h, at: at, key: key, opened: make(chan struct{}), settled: make(chan struct{})}
	f.window.memory = &h.cache.memory
	f.window.readers = 1
	f.window.storing = true
	downloading, cancel := context.WithCancel(h.cache.life)
	storing, abandon := context.WithCancel(downloading)
	f.cancel, f.abandon = cancel, abandon
	running, unlock := h.keys.claim(keyID{b.ID, key}, f)
	switch {
	case running != nil:
		cancel()
		if f = running; !f.enter() {
			flow.Wait(ctx, f.settled)
			return nil, errAgain
		}
	case !h.cache.start(func() { f.run(downloading, storing, unlock, replace) }):
		cancel()
		f.fail(unlock, ais.Errorf(ais.StaleMap, "the node is stopping"))
	}
	if !flow.Wait(ctx, f.opened) {
		err = canceled(ctx)
	} else if err = f.openErr; err == nil && running != nil {
		err = f.confirm(ctx, b)
	}
	if err != nil {
		f.leave()
		return nil, err
	}
	return f, nil
}

// confirm is for a reader that came after the start of a fill. If the fill is older than a copy may be, it asks the remote.
func (f *fill) confirm(ctx context.Context, b *ais.Bucket) error {
	if fresh(f.home.cache.config.State.View(), b, f.object) {
		return nil
	}
	now, _, err := f.at.current(ctx, f.key)
	if err != nil || same(now, f.object) {
		return err
	}
	return cmp.Or(f.home.refresh(ctx, b, f.key, answerMax), errAgain)
}

func (f *fill) enter() (ok bool) {
	w := &f.window
	w.change(func() {
		if ok = !w.closed; ok {
			w.readers++
		}
	})
	return ok
}

// leave ends a download that is neither read nor stored any more. A copy is finished even if nobody has read a byte: a
// gateway may close a reply unread and ask again (transport.Endpoint.DoShort).
func (f *fill) leave() {
	w := &f.window
	w.change(func() {
		if w.readers--; w.readers == 0 && !w.storing {
			w.closed = true
			f.cancel()
		}
	})
}

// run downloads and stores. unlock is nil if the fill does not have the key.
func (f *fill) run(ctx, storing context.Context, unlock func(), replace bool) {
	defer f.window.change(func() { f.window.ended = true })
	defer f.cancel()
	if unlock != nil && !replace {
		if _, err := f.home.Target.Stat(ctx, f.at.bucket, f.key, nil); err == nil { // stored since the reader's miss
			f.fail(unlock, errAgain)
			return
		}
	}
	reply, end, err := f.at.get(ctx, f.key, remote.Read{Checksum: true})
	if err != nil {
		f.fail(unlock, err)
		return
	}
	defer end()
	defer func() { _ = reply.Body.Close() }() // it was only read
	describing, cancel := context.WithTimeout(ctx, answerMax)
	defer cancel()
	if f.object, err = f.at.describe(describing, f.key, reply); err != nil {
		f.fail(unlock, err)
		return
	}
	f.etag = reply.ETag
	f.window.change(func() { f.window.size = f.object.Size })
	close(f.opened)
	var store sync.WaitGroup
	store.Go(func() { f.settle(unlock, f.store(storing, unlock != nil, reply.Header)) })
	err = f.download(ctx, reply)
	f.window.change(func() { f.window.verified, f.window.err = err == nil, err })
	store.Wait()
}

func (f *fill) fail(unlock func(), err error) {
	f.openErr = err
	f.settle(unlock, err)
	close(f.opened)
}

func (f *fill) settle(unlock func(), err error) {
	if f.storeErr = err; unlock != nil {
		unlock()
	}
	close(f.settled)
	w := &f.window
	w.change(func() {
		if w.storing = false; err == nil {
			w.trim(ownChunks) // readers continue from the copy
		}
		if w.readers == 0 {
			w.closed = true
			f.cancel()
		}
	})
}

func (f *fill) store(ctx context.Context, hasKey bool, h http.Header) error {
	if !hasKey {
		return errBusy
	}
	body := io.LimitReader(&windowBody{ctx: ctx, window: &f.window}, f.object.Size)
	_, err := f.home.store(ctx, f.at, f.key, f.object.Size, body, usesKMS(h), func() (*ais.Object, error) { return f.object, nil })
	if err != nil && ctx.Err() != nil {
		return ais.Errorf(ais.Unavailable, "the fill was abandoned")
	}
	return err
}

func (f *fill) download(ctx context.Context, reply *remote.Object) error {
	verifier, err := f.at.remote.NewVerifier(ctx, f.at.prefix+f.key, "", reply)
	if err != nil {
		return f.at.interrupted(f.key, err)
	}
	if err := f.receiveAndHash(ctx, reply.Body, verifier); err != nil {
		return err
	}
	switch err := verifier.Check(ctx); {
	case ais.IsKind(err, ais.Corrupt):
		return f.at.damaged(f.key, "does not match its checksum or ETag")
	case err != nil:
		return f.at.interrupted(f.key, err)
	}
	return nil
}

// receiveAndHash does both at once, unless the object is too small to gain from that.
func (f *fill) receiveAndHash(ctx context.Context, body io.Reader, digest io.Writer) error {
	if f.object.Size <= chunkBytes {
		if err := f.receive(ctx, body); err != nil {
			return err
		}
		return f.window.hash(ctx, digest)
	}
	hashed := make(chan error, 1)
	go func() { hashed <- f.window.hash(ctx, digest) }()
	err := f.receive(ctx, body)
	if err != nil {
		f.window.change(func() { f.window.err = err }) // ends the hashing
	}
	return cmp.Or(err, <-hashed)
}

// receive reads the whole object into the window.
func (f *fill) receive(ctx context.Context, body io.Reader) error {
	for left := f.object.Size; left > 0; {
		chunk, err := f.window.grow(ctx)
		if err != nil {
			return err
		}
		for len(chunk) > 0 {
			n, err := body.Read(chunk)
			f.window.change(func() { f.window.head += int64(n) })
			f.at.count.fetchedBytes.Add(int64(n))
			if chunk, left = chunk[n:], left-int64(n); err != nil && left > 0 {
				return f.at.interrupted(f.key, err)
			}
		}
	}
	return nil
}

// interrupted is the error of a download that cannot be continued. The object existed, so that is never NotFound.
func (at *backend) interrupted(key string, err error) error {
	if explained := at.explain(err); ais.IsKind(explained, ais.Unavailable) || ais.IsKind(explained, ais.Canceled) {
		return explained
	}
	return at.damaged(key, "breaks off: "+err.Error())
}
