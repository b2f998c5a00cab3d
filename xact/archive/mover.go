package archive

import (
	"context"
	"crypto/rand"
	"crypto/sha256"
	"errors"
	"io"
	"time"

	"github.com/ais/ais"
	steps "github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/xact/job"
)

// stallMax is how long a transfer may stand still. It is longer than the remote's client needs for a verdict.
const stallMax = 15 * time.Minute

// mover moves the versions of one bucket.
type mover struct {
	Needs
	env    *job.Env
	task   *job.Task
	bucket *ais.Bucket
	stall  *time.Timer // ends a transfer that stands still
}

// apply runs a step on the version o. The step is made from the bucket as it is under the key's lock.
func (m *mover) apply(ctx context.Context, o *ais.Object, content io.Reader, step func(*ais.Bucket) steps.Step) error {
	_, err := m.Store.Amend(ctx, &ais.AmendRequest{Bucket: m.bucket, Name: o.Name, Version: &o.Version, Content: content,
		Change: func(now *ais.Object) (ais.Attributes, error) {
			b, err := m.env.Bucket(m.bucket.ID)
			if err == nil && b.Archive() != m.bucket.Archive() {
				err = steps.ErrUnchanged
			}
			if err != nil {
				return now.Attributes, err
			}
			return step(b).Of(o).Change(now)
		}})
	return err
}

// store returns the archive. Its transfers count as activity, and against jobs.bandwidth.
func (m *mover) store(ctx context.Context, location string) (*store, error) {
	s, err := m.openStore(ctx, location)
	if err == nil {
		s.moved = func(bytes int) error {
			m.stall.Stop()
			defer m.stall.Reset(stallMax)
			return m.env.Transfer(ctx, m.task, int64(bytes))
		}
		s.alive = func() error {
			if m.stall.Stop() { // it stands still while the transfer waits for bandwidth
				m.stall.Reset(stallMax)
			}
			return nil
		}
	}
	return s, err
}

// archive takes a pending version through copy, verification and release.
func (m *mover) archive(ctx context.Context, o *ais.Object) error {
	s, err := m.store(ctx, m.bucket.Archive())
	if err != nil {
		return err
	}
	a := o.Attributes.Archive
	at, sum := copyOf(o, a.Locator), a.SHA256
	intact := a.Verified() && a.Store == m.bucket.Archive() // a restored version has a copy already
	if intact {
		if err := s.verify(ctx, at, o.Size, sum); errors.Is(err, errDamaged) {
			m.env.Log.Warn("archiving an object again", "bucket", m.bucket.Name, "key", o.Name, "err", err)
			intact = false
		} else if err != nil {
			return err
		}
	}
	if !intact {
		if at, sum, err = m.upload(ctx, s, o, steps.Begin); err != nil {
			return err
		}
	}
	err = m.apply(ctx, o, nil, func(b *ais.Bucket) steps.Step {
		return steps.Copied(b, at.locator, sum).Then(steps.Release(b, at.locator))
	})
	switch {
	case err == nil:
		m.Tokens.owe(s, m.bucket)
		m.task.Done(1, o.Size)
	case ais.IsKind(err, ais.Invalid): // its stub would be too large; left pending, it would be uploaded for ever
		m.task.Leave(m.bucket.Name+"/"+o.Name, err)
		return m.apply(ctx, o, nil, func(b *ais.Bucket) steps.Step { return steps.Copied(b, at.locator, sum) })
	}
	return err
}

// upload makes a new copy and reads it back. Each attempt has its own locator, so a late request of an earlier attempt
// cannot replace a verified copy.
func (m *mover) upload(ctx context.Context, s *store, o *ais.Object, begin func(*ais.Bucket, string) steps.Step) (at remoteCopy, sum [sha256.Size]byte, err error) {
	shared, err := m.Tokens.check(ctx, m.env, s, m.bucket, renewEvery)
	if err != nil {
		return at, sum, err
	}
	at = copyOf(o, rand.Text())
	if err := m.apply(ctx, o, nil, func(b *ais.Bucket) steps.Step { return begin(b, at.locator) }); err != nil {
		return at, sum, err
	}
	if earlier := o.Attributes.Archive.Locator; earlier != "" && !shared { // the other cluster may have completed it
		_ = s.remove(ctx, copyOf(o, earlier)) // otherwise the cleanup does it
	}
	r, err := m.env.Objects.Open(ctx, m.bucket, o.Name, &o.Version)
	if err != nil {
		return at, sum, err
	}
	defer func() { _ = r.Close() }() // it was only read
	if r.Object().Created != o.Created {
		return at, sum, steps.ErrUnchanged
	}
	if sum, err = s.put(ctx, at, r); err != nil {
		return at, sum, err
	}
	return at, sum, s.verify(ctx, at, o.Size, sum)
}

// stage brings back the content of a stub. For an archive that is being removed, it also makes versions resident.
func (m *mover) stage(ctx context.Context, o *ais.Object) error {
	a := o.Attributes.Archive
	if !a.IsStub() || !managed(m.bucket) {
		return m.apply(ctx, o, nil, func(b *ais.Bucket) steps.Step { return whileClosing(b, steps.Recall) })
	}
	s, err := m.store(ctx, a.Store)
	if err != nil {
		return err
	}
	content := s.open(ctx, copyOf(o, a.Locator), o.Size)
	defer content.close()
	err = m.apply(ctx, o, content, func(b *ais.Bucket) steps.Step {
		if b.ArchiveClosing() {
			return steps.Staged(m.Time.Latest).Then(steps.Recall)
		}
		return steps.Step(steps.Awaited).Then(steps.Staged(m.Time.Latest))
	})
	if ais.IsKind(err, ais.Invalid) && ais.NounOf(err) == ais.NounPayload {
		err = s.damaged("has another SHA-256 than the object had")
	}
	switch {
	case err == nil:
		m.task.Done(1, o.Size)
	case errors.Is(err, errDamaged):
		return m.fail(ctx, o, err)
	}
	return err
}

func whileClosing(b *ais.Bucket, step steps.Step) steps.Step {
	if b.ArchiveClosing() {
		return step
	}
	return func(*ais.Object, ais.Archive) (*ais.Archive, error) { return nil, steps.ErrUnchanged }
}

// fail records in the stub that its copy is unusable, and names it in the job's result.
func (m *mover) fail(ctx context.Context, o *ais.Object, why error) error {
	locator := o.Attributes.Archive.Locator
	err := m.apply(ctx, o, nil, func(*ais.Bucket) steps.Step { return steps.Fail(locator, why.Error()) })
	if err != nil && !errors.Is(err, steps.ErrUnchanged) {
		return err
	}
	m.env.Log.Error("an archived object cannot be restored", "bucket", m.bucket.Name, "key", o.Name, "version", o.Version, "locator", locator, "err", why)
	m.task.Leave(m.bucket.Name+"/"+o.Name, why)
	return nil
}
