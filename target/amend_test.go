package target

import (
	"bytes"
	"context"
	"errors"
	"testing"

	"github.com/ais/ais"
)

// tagged gives a change that sets one tag and leaves the rest.
func tagged(value string) func(*ais.Object) (ais.Attributes, error) {
	return func(o *ais.Object) (ais.Attributes, error) {
		a := o.Attributes
		a.Tags = []ais.Pair{{Name: "t", Value: value}}
		return a, nil
	}
}

func tagIn(o *ais.Object) string {
	if len(o.Attributes.Tags) != 1 {
		return ""
	}
	return o.Attributes.Tags[0].Value
}

func TestAmendChangesAttributesAlone(t *testing.T) {
	r := newRig(t, 0)
	r.start()
	ctx := context.Background()
	plain, b := &ais.Bucket{ID: 1}, &ais.Bucket{ID: 1, Versioning: ais.VersioningEnabled}
	large := noise(1, ais.InlineMax+100_000)
	type kept struct {
		object *ais.Object
		data   []byte
		tag    string
	}
	var all []kept
	keep := func(o *ais.Object, data []byte) { all = append(all, kept{object: o, data: data}) }
	keep(r.put(plain, "x", []byte("null")), []byte("null"))
	keep(r.put(b, "x", large), large)
	u := r.createUpload(b, "x")
	r.putPart(b, u, 1, ais.PartMin, 'a')
	r.putPart(b, u, 3, 5, 'b')
	joined, err := r.Complete(ctx, completion(b, u, [2]byte{1, 'a'}, [2]byte{3, 'b'}))
	if err != nil {
		t.Fatal(err)
	}
	keep(joined, append(bytes.Repeat([]byte("a"), ais.PartMin), "bbbbb"...))
	keep(r.put(b, "x", nil), nil)
	before := r.live()

	check := func(when string) {
		t.Helper()
		for i, k := range all {
			v := k.object.Version
			o, err := r.Stat(ctx, b, "x", &v)
			if err != nil {
				t.Fatalf("%s: stat of version %d: %v", when, i, err)
			}
			if tagIn(o) != k.tag || o.ModifiedUnix != k.object.ModifiedUnix || o.Created != k.object.Created || o.Latest != (i == len(all)-1) ||
				o.PartCount != k.object.PartCount || o.Attributes.ETag != k.object.Attributes.ETag || o.Attributes.ContentType != k.object.Attributes.ContentType {
				t.Errorf("%s: version %d: got %+v, want tag %q and the rest of %+v", when, i, o, k.tag, k.object)
			}
			if got, err := r.read(b, "x", &v); err != nil || !bytes.Equal(got, k.data) {
				t.Errorf("%s: version %d: got %d bytes, %v, want %d", when, i, len(got), err, len(k.data))
			}
		}
	}
	for _, tag := range []string{"first", "second"} {
		for i := range all {
			all[i].tag = tag
			v := &all[i].object.Version
			if i == len(all)-1 && tag == "second" {
				v = nil // the current one
			}
			o, err := r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Version: v, Change: tagged(tag)})
			if err != nil || tagIn(o) != tag || o.Version != all[i].object.Version {
				t.Fatalf("amend version %d: got %+v, %v", i, o, err)
			}
		}
		check("amended")
	}
	r.exact()
	r.end()
	r.start()
	check("after a restart")
	if again, err := r.Complete(ctx, completion(b, u)); err != nil || again.Version != joined.Version {
		t.Errorf("the completion again: got %+v, %v, want version %s", again, err, joined.Version)
	}

	refused := errors.New("refused")
	_, err = r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Change: func(*ais.Object) (ais.Attributes, error) { return ais.Attributes{}, refused }})
	if !errors.Is(err, refused) {
		t.Errorf("a change that is refused: got %v", err)
	}
	check("after a refusal")
	r.wantLive(before)

	marker := r.delete(b, "x", nil).Version
	for _, v := range []*ais.VersionID{nil, &marker} {
		_, err = r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Version: v, Change: tagged("no")})
		wantError(t, "amend a marker", err, ais.NotFound, ais.NounMarker)
	}
	gone := all[1].object.Version
	r.delete(b, "x", &gone)
	_, err = r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "x", Version: &gone, Change: tagged("no")})
	wantError(t, "amend what is gone", err, ais.NotFound, ais.NounVersion)
	_, err = r.Amend(ctx, &ais.AmendRequest{Bucket: b, Name: "y", Change: tagged("no")})
	wantError(t, "amend what never was", err, ais.NotFound, ais.NounObject)
	r.exact()
	r.end()
}

// TestAmendAtANewHome: the bytes of a large object lie elsewhere still when its attributes change.
func TestAmendAtANewHome(t *testing.T) {
	tell(t, 3, 2, townKeys(1), func(s *teller) {
		s.putSized("k0", "large", 2*adoptMost)
		s.fill(false)
		s.joinAsHome("k0")
		amend := func(tag string) {
			s.t.Helper()
			_, err := s.c.write(s.b, "k0", func(ctx context.Context, t *Target) error {
				_, err := t.Amend(ctx, &ais.AmendRequest{Bucket: s.b, Name: "k0", Change: tagged(tag)})
				return err
			})
			if err != nil {
				s.t.Fatalf("amend: %v\n%s", err, s.picture())
			}
		}
		want := func(tag string) {
			s.t.Helper()
			s.want("k0", "large")
			_, err := s.c.write(s.b, "k0", func(ctx context.Context, t *Target) error {
				o, err := t.Stat(ctx, s.b, "k0", nil)
				if err == nil && tagIn(o) != tag {
					s.t.Errorf("got tag %q, want %q", tagIn(o), tag)
				}
				return err
			})
			if err != nil {
				s.t.Fatal(err)
			}
		}
		amend("first")
		want("first")
		s.joinAsHome("k0")
		want("first")
		amend("second")
		s.fill(true)
		s.settled()
		want("second")
		s.leaveInOrder(s.home("k0"))
		want("second")
	})
}

func TestSharedExtentsFollowTheirSlot(t *testing.T) {
	tell(t, 3, 2, townKeys(2), func(s *teller) {
		const key = "k0"
		b, data := *s.b, noise(1, 2*adoptMost)
		b.Versioning = ais.VersioningEnabled
		atHome := func(do func(context.Context, *Target) error) {
			s.t.Helper()
			if _, err := s.c.write(s.b, key, do); err != nil {
				s.t.Fatalf("%v\n%s", err, s.picture())
			}
		}
		remove := func(o *ais.Object) {
			atHome(func(ctx context.Context, t *Target) error {
				_, err := t.Delete(ctx, &ais.DeleteRequest{Bucket: &b, Name: key, Version: &o.Version})
				return err
			})
		}
		put := func(source *ais.Object, reuses bool) (made *ais.Object) {
			s.t.Helper()
			body := bytes.NewReader(data)
			atHome(func(ctx context.Context, t *Target) (err error) {
				q := putRequest(&b, key, data)
				body.Reset(data)
				if q.Body = body; source != nil {
					q.Reuse = &ais.Reuse{Source: source, Seal: q.Seal}
				}
				made, err = t.Put(ctx, q)
				return err
			})
			if made.Version.IsNull() || (body.Len() > 0) != reuses {
				s.t.Errorf("got version %s and %d unread bytes, want reuse: %v", made.Version, body.Len(), reuses)
			}
			return made
		}
		first := put(nil, false)
		away := s.group(key)[1]
		s.down(away)
		second := put(first, true)
		remove(first)
		third := put(second, true)
		s.back(away)
		s.settled()
		s.fill(false)
		s.joinAsHome(key)
		remove(put(third, false)) // the new home has no extents yet
		s.fill(true)
		s.settled()
		remove(second)
		for range 2 {
			atHome(func(ctx context.Context, t *Target) error {
				r, err := t.Open(ctx, &b, key, &third.Version)
				if err != nil {
					return err
				}
				var got bytes.Buffer
				if err = r.WriteRange(ctx, &got, 0, third.Size); err == nil && !bytes.Equal(got.Bytes(), data) {
					s.t.Error("the content differs")
				}
				return errors.Join(err, r.Close())
			})
			s.leaveInOrder(s.home(key))
			s.settled()
		}
		remove(third)
	})
}
