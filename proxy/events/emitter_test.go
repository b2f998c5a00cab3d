package events

import (
	"context"
	"encoding/json"
	"io"
	"reflect"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/notify"
	"github.com/ais/ais/mountpath/space"
	"github.com/ais/ais/proxy/events/watch"
	"github.com/ais/ais/test/nodetest"
)

const rules = `<NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::orders:webhook</Queue>
<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`

type rig struct {
	*Emitter
	cluster *nodetest.Cluster
	journal watch.Journal
	stored  []map[string]any   // the records in the outbox
	full    bool               // only the space kept for deletes is left
	roomAt  time.Time          // when full ends by itself
	reading bool               // the event is of a read, which gets no space that clients cannot have
	probes  int                // in the outbox
	backlog map[string]backlog // of each destination, beside stored
	put     func(context.Context, *ais.PutRequest) (*ais.Object, error)
}

func (r *rig) PutWithoutEvent(ctx context.Context, p *ais.PutRequest) (*ais.Object, error) {
	r.full = r.full && (r.roomAt.IsZero() || time.Now().Before(r.roomAt))
	return r.put(ctx, p)
}

func (r *rig) DeleteWithoutEvent(context.Context, *ais.DeleteRequest) error {
	r.probes--
	return nil
}

func newRig(t *testing.T) *rig {
	r := &rig{cluster: nodetest.New(t, 3)}
	n := r.cluster.Nodes[0]
	r.put = func(ctx context.Context, p *ais.PutRequest) (*ais.Object, error) {
		if space.PriorityOf(ctx) < space.Reclaim && !r.reading {
			t.Errorf("a full disk would refuse the event %s", p.Name)
		}
		if home, _ := n.State.Map().Home(n.State.Slot(p.Bucket.ID, p.Name)); home != 1 || p.Bucket.Name != notify.Bucket {
			t.Errorf("event %s/%s has the home %s, want this node", p.Bucket.Name, p.Name, home)
		}
		if r.full && space.PriorityOf(ctx) < space.System {
			return nil, ais.NounErrorf(ais.Exhausted, ais.NounSpace, "a disk is full")
		}
		if !strings.HasPrefix(p.Name, "orders/") {
			r.probes++
			return nil, nil
		}
		var message struct{ Records []map[string]any }
		body, err := io.ReadAll(p.Body)
		if err == nil {
			err = json.Unmarshal(body, &message)
		}
		r.stored = append(r.stored, message.Records...)
		return nil, err
	}
	r.Emitter = NewEmitter(n.State, control.NewBuckets(n, nil, time.Now), r, &r.journal, Gauge{Usage: r.usage, List: r.list, Room: func() int64 { return rigRoom }})
	return r
}

func TestChangesReachTheOutboxAndTheJournal(t *testing.T) {
	r, ctx, o := newRig(t), t.Context(), &ais.Object{Name: "cat"}
	b := r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})
	cursor := r.journal.Read(watch.Poll{}, time.Now()).Cursor
	for _, err := range []error{
		r.Put(ctx, &ais.PutRequest{Bucket: b}, o),
		r.Put(ctx, &ais.PutRequest{Bucket: b, Origin: ais.OriginPost}, o),
		r.Put(ctx, &ais.PutRequest{Bucket: b, Origin: ais.OriginCopy}, o),
		r.Completed(ctx, b, o),
		r.Deleted(ctx, &ais.DeleteRequest{Bucket: b}, ais.DeleteResult{}),
	} {
		if err != nil {
			t.Fatal(err)
		}
	}
	r.CurrentDeleted(&ais.DeleteRequest{Bucket: b}, ais.DeleteResult{}, nil)
	want := []string{notify.CreatedPut, notify.CreatedPost, notify.CreatedCopy, notify.CreatedComplete, notify.RemovedDelete}
	watched := r.journal.Read(watch.Poll{Cursor: cursor}, time.Now()).Events
	if len(watched) != len(want) || len(r.stored) != len(want) {
		t.Fatalf("got %d watched and %d stored events, want %d", len(watched), len(r.stored), len(want))
	}
	for i, name := range want {
		if watched[i].Name != name || r.stored[i]["eventName"] != name[len("s3:"):] {
			t.Errorf("got %s and %s, want %s", watched[i].Name, r.stored[i]["eventName"], name)
		}
	}
}

func TestFreeingIsNoRemoval(t *testing.T) {
	for text, want := range map[string]string{
		rules: "ObjectRemoved:Delete",
		strings.Replace(rules, "ObjectRemoved", "UndoExpiration", 1): "UndoExpiration:Delete",
	} {
		r := newRig(t)
		b := r.cluster.CreateBucket("photos", map[string]string{notify.Property: text})
		for _, freeing := range []bool{false, true} {
			if err := r.Deleted(t.Context(), &ais.DeleteRequest{Bucket: b, Version: &ais.VersionID{1}, Noncurrent: true, Freeing: freeing}, ais.DeleteResult{}); err != nil {
				t.Fatal(err)
			}
		}
		if len(r.stored) != 1 || r.stored[0]["eventName"] != want {
			t.Errorf("got %v, want only %s", r.stored, want)
		}
	}
}

func TestRecordNamesTheRequest(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		b := r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})
		client := watch.WithRequester(t.Context(), watch.Requester{Principal: "alice", SourceIP: "192.0.2.7", RequestID: "R1", Node: 2})
		for i, c := range []struct {
			ctx                          context.Context
			principal, ip, request, host string
		}{{client, "alice", "192.0.2.7", "R1", "MDAwMDAwMDAwMDAwMDAwMg=="}, {t.Context(), "ais", "", "", ""}} {
			if err := r.Put(c.ctx, &ais.PutRequest{Bucket: b}, &ais.Object{Attributes: ais.Attributes{Owner: "bob"}}); err != nil {
				t.Fatal(err)
			}
			for field, want := range map[string]any{
				"eventTime":         "2000-01-01T00:00:00.000Z",
				"userIdentity":      map[string]any{"principalId": c.principal},
				"requestParameters": map[string]any{"sourceIPAddress": c.ip},
				"responseElements":  map[string]any{"x-amz-request-id": c.request, "x-amz-id-2": c.host},
			} {
				if got := r.stored[i][field]; !reflect.DeepEqual(got, want) {
					t.Errorf("%s: got %v, want %v", field, got, want)
				}
			}
		}
	})
}

func TestUnwantedEventsCostNothing(t *testing.T) {
	r := newRig(t)
	put, o := &ais.PutRequest{Bucket: r.cluster.CreateBucket("photos", nil)}, &ais.Object{}
	if n := testing.AllocsPerRun(10, func() { _ = r.Put(t.Context(), put, o) }); n != 0 || len(r.stored) != 0 {
		t.Errorf("got %v allocations and %d events, want none", n, len(r.stored))
	}
}

func TestUploadOnAFullDiskHasItsEventOrIsRefused(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r, ctx := newRig(t), t.Context()
		put := &ais.PutRequest{Bucket: r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})}
		r.full = true
		if err := r.Put(ctx, put, &ais.Object{}); err != nil || len(r.stored) != 1 {
			t.Fatalf("an upload that took effect: got %v and %d events, want its event", err, len(r.stored))
		}
		for _, err := range []error{r.AdmitPut(ctx, put), r.AdmitComplete(ctx, &ais.CompleteRequest{Bucket: put.Bucket})} {
			if !ais.IsKind(err, ais.Exhausted) {
				t.Errorf("the next upload: got %v, want kind Exhausted", err)
			}
		}
	})
}

func TestSmallDeleteWaitsForDeliveries(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		r := newRig(t)
		q := &ais.DeleteRequest{Bucket: r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})}
		r.full, r.roomAt = true, time.Now().Add(roomPatience/2)
		if err := r.Deleted(t.Context(), q, ais.DeleteResult{}); err != nil {
			t.Fatal(err)
		}
		if err := r.AdmitDelete(t.Context(), q, func() int64 { return 1 }); err != nil || r.full || r.probes != 0 {
			t.Errorf("got %v, full %t, %d probes left; want admission once there is room, and no probe", err, r.full, r.probes)
		}
	})
}

func TestDeleteOnAFullDiskHasItsEventOrIsRefused(t *testing.T) { synctest.Test(t, deleteOnAFullDisk) }

func deleteOnAFullDisk(t *testing.T) {
	r := newRig(t)
	b := r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})
	other := r.cluster.CreateBucket("other", map[string]string{notify.Property: strings.Replace(rules, "<Event>s3:ObjectRemoved:*</Event>", "", 1)})
	versioned := *b
	versioned.Versioning = ais.VersioningEnabled
	const tries = 2 * overdraftMax
	for _, step := range []struct {
		name            string
		full            bool
		bucket          *ais.Bucket
		size            int64
		deleted, events int
	}{
		{"small objects", true, b, 10, 1, 1},
		{"markers free nothing", true, &versioned, gainfulBytes, 0, 0},
		{"large objects", true, b, gainfulBytes, overdraftMax - 1, overdraftMax - 1},
		{"no rule for deletes", true, other, 10, tries, 0},
		{"room again", false, b, 10, tries, tries},
		{"full again", true, b, gainfulBytes, overdraftMax, overdraftMax},
	} {
		r.full, r.stored = step.full, nil
		q, deleted := &ais.DeleteRequest{Bucket: step.bucket, Name: "cat"}, 0
		for range tries {
			if ais.IsKind(r.AdmitDelete(t.Context(), q, func() int64 { return step.size }), ais.Exhausted) {
				continue
			}
			deleted++
			if err := r.Deleted(t.Context(), q, ais.DeleteResult{}); err != nil {
				t.Fatalf("%s: a delete that took effect failed: %v", step.name, err)
			}
		}
		if deleted != step.deleted || len(r.stored) != step.events {
			t.Errorf("%s: got %d deletes and %d events, want %d and %d", step.name, deleted, len(r.stored), step.deleted, step.events)
		}
	}
}

func TestEventOutlastsAnUnavailableDisk(t *testing.T) {
	for name, refusal := range map[string]error{
		"reopening": ais.Errorf(ais.Unavailable, "mountpath is being opened"),
		"no block":  ais.NounErrorf(ais.Exhausted, ais.NounSpace, "mountpath is full"),
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				r := newRig(t)
				q := &ais.DeleteRequest{Bucket: r.cluster.CreateBucket("photos", map[string]string{notify.Property: rules})}
				for !r.isHome(q.Bucket, q.Name) {
					q.Name += "x"
				}
				put, back := r.put, time.Now().Add(roomPatience/2)
				r.put = func(ctx context.Context, p *ais.PutRequest) (*ais.Object, error) {
					if time.Now().Before(back) {
						return nil, refusal
					}
					return put(ctx, p)
				}
				if err := r.Deleted(t.Context(), q, ais.DeleteResult{}); err != nil || len(r.stored) != 1 {
					t.Errorf("a delete that took effect: got %v and %d events, want its event", err, len(r.stored))
				}
				if got := r.overdrawn.Load(); got > 1 {
					t.Errorf("one event counts as %d overdrafts", got)
				}
			})
		})
	}
}
