package feed

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// cluster is two homes that hold a list of entries each.
type cluster struct {
	t       *testing.T
	m       *cmap.Map
	bucket  ais.Bucket
	known   *ais.Bucket // what the homes have, if it is newer
	counter uint64
	entries [3][]Entry // by node id
}

func newCluster(t *testing.T) *cluster {
	c := &cluster{t: t, m: cmap.New(1), bucket: ais.Bucket{ID: 7, Name: "photos", CreatedUnix: 1e12, Revision: 9}}
	for id := ais.NodeID(1); id <= 2; id++ {
		var err error
		if c.m, err = c.m.Join(cmap.Node{ID: id, Roles: ais.RoleTarget, Weight: 1, Epoch: 1, Seat: ais.SeatID(id)}); err != nil {
			t.Fatal(err)
		}
	}
	Set(&c.bucket, true, time.Unix(0, 0))
	return c
}

func (c *cluster) stamp() ais.Stamp {
	return ais.MakeStamp(uint16(c.m.Generation()), uint64(c.m.Version()), 1, c.counter)
}

func (c *cluster) write(home ais.NodeID, name string) {
	c.counter++
	c.entries[home] = append(c.entries[home], Entry{Position: PositionOf(c.stamp(), ais.Slot(home)), Name: name})
}

func (c *cluster) Clock(context.Context, ais.NodeID, Query) (Clock, error) {
	return Clock{Now: Watermark(c.stamp())}, nil
}

func (c *cluster) Part(_ context.Context, home ais.NodeID, q Query) (Part, error) {
	part := Part{Safe: q.Until, State: c.bucket.Properties[ais.PropertyFeed]}
	if c.known != nil {
		part.State = c.known.Properties[ais.PropertyFeed]
	}
	if q.Limit > 0 {
		later := slices.DeleteFunc(slices.Clone(c.entries[home]), func(e Entry) bool { return !q.After.Less(e.Position) })
		part.Run = Merge(q.Limit, Run{Entries: later, Through: End()})
	}
	return part, nil
}

func (c *cluster) read(cursor string, limit int) (*ais.ChangePage, error) {
	c.counter++
	return Read(c.t.Context(), c, c.m, &c.bucket, cursor, limit)
}

func (c *cluster) page(cursor string, limit int) *ais.ChangePage {
	c.t.Helper()
	page, err := c.read(cursor, limit)
	if err != nil {
		c.t.Fatal(err)
	}
	return page
}

// advance takes one step of the expiry in a copy of the bucket.
func (c *cluster) advance(b *ais.Bucket) State {
	c.t.Helper()
	c.counter++
	end, err := Tail(c.t.Context(), c, c.m, b)
	if err != nil {
		c.t.Fatal(err)
	}
	s, _ := StateOf(b)
	s = s.Advance(end, time.Unix(0, 0))
	s.Store(b)
	return s
}

func (c *cluster) wantExpired(cursor string) {
	c.t.Helper()
	if page, err := c.read(cursor, 1); !ais.IsCursorExpired(err) {
		c.t.Fatalf("got %+v, %v, want an expired cursor", page, err)
	}
}

func TestPagesHaveEachChangeOnceAndInOrder(t *testing.T) {
	c := newCluster(t)
	var want []string
	for i, home := range []ais.NodeID{1, 1, 1, 2, 1, 2, 2, 2, 2, 1} {
		want = append(want, fmt.Sprint(i))
		c.write(home, want[i])
	}
	for limit := 1; limit <= 11; limit++ {
		var got []string
		for page := (&ais.ChangePage{More: true}); page.More; {
			if page = c.page(page.Cursor, limit); len(page.Changes) == 0 || len(page.Changes) > limit {
				t.Fatalf("limit %d: a page has %d changes", limit, len(page.Changes))
			}
			for _, change := range page.Changes {
				got = append(got, change.Name)
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("limit %d: got %v, want %v", limit, got, want)
		}
	}
}

func TestCursorFormat(t *testing.T) {
	c := newCluster(t)
	c.write(1, "a")
	c.write(2, "b")
	const golden = "01090103010101010303ffffff07ffff0315840d27"
	if got := c.page("", 1).Cursor; got != golden {
		t.Errorf("got cursor %s, want %s", got, golden)
	}
	longest := cursor{epoch: 1 << 48, at: PositionOf(ais.MakeStamp(127, 1<<28-1, 1<<21-1, 1<<48-1), 65535), start: Watermark(ais.MakeStamp(127, 1<<28-1, 0, 1<<48-1))}
	if text := longest.encode(&c.bucket); len(text) >= 100 {
		t.Errorf("a cursor has %d characters", len(text))
	}
}

func TestMalformedAndForeignCursorsAreInvalid(t *testing.T) {
	c := newCluster(t)
	good := c.page("", 1).Cursor
	bad := []string{"x", "00", " " + good, good + "00", good[:len(good)-2], strings.Repeat("ff", 200),
		cursor{epoch: 9}.encode(&ais.Bucket{ID: 8, CreatedUnix: 1e12}), cursor{epoch: 9}.encode(&ais.Bucket{ID: 7, CreatedUnix: 2e12})}
	for i := range good {
		bad = append(bad, good[:i]+string("10"[good[i]&1])+good[i+1:])
	}
	for _, text := range bad {
		if _, err := c.read(text, 1); !ais.IsKind(err, ais.Invalid) || ais.NounOf(err) != ais.NounCursor {
			t.Errorf("cursor %q: got %v, want Invalid", text, err)
		}
	}
}

func TestCursorExpiresBeforeItsTombstonesGo(t *testing.T) {
	c := newCluster(t)
	old := c.page("", 1).Cursor
	c.write(1, "deleted")
	tombstone := c.entries[1][0].Position
	c.advance(&c.bucket)
	current := c.page(old, 10).Cursor
	if s := c.advance(&c.bucket); !Retains(&c.bucket, tombstone) || !s.Due(time.Unix(1, 0), time.Hour) {
		t.Fatal("the tombstone may go before the homes have confirmed the expiry")
	}
	c.wantExpired(old)
	if s := c.advance(&c.bucket); Retains(&c.bucket, tombstone) || s.Due(time.Unix(3599, 0), time.Hour) || !s.Due(time.Unix(3601, 0), time.Hour) {
		t.Fatalf("state %v: want the tombstone released, and the next step in an hour", s)
	}
	c.page(current, 1)
}

func TestHomeWithANewerStateExpiresTheCursor(t *testing.T) {
	c := newCluster(t)
	old, newer := c.page("", 1).Cursor, c.bucket
	c.advance(&newer)
	c.advance(&newer)
	c.known = &newer
	c.wantExpired(old)
}

func TestFirstPassOverOldObjectsDoesNotExpire(t *testing.T) {
	c := newCluster(t)
	c.write(1, "a")
	c.write(2, "b")
	c.advance(&c.bucket)
	c.advance(&c.bucket)
	if page := c.page(c.page("", 1).Cursor, 1); len(page.Changes) != 1 || page.Changes[0].Name != "b" {
		t.Errorf("got %+v, want b", page)
	}
}

func TestNewHistoryExpiresCursors(t *testing.T) {
	c := newCluster(t)
	old := c.page("", 1).Cursor
	c.bucket.Revision++
	Set(&c.bucket, true, time.Now())
	c.page(old, 1)
	Set(&c.bucket, false, time.Now())
	if _, err := c.read(old, 1); ais.NounOf(err) != ais.NounFeed {
		t.Fatalf("got %v, want an error about the feed", err)
	}
	Set(&c.bucket, true, time.Now())
	c.wantExpired(old)

	old = c.page("", 1).Cursor
	var err error
	if c.m, err = c.m.NextGeneration(1); err != nil {
		t.Fatal(err)
	}
	c.wantExpired(old)
}
