package events

import (
	"context"
	"encoding/json"
	"io"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
	"github.com/ais/ais/internal/nodetest"
	"github.com/ais/ais/internal/watch"
	"github.com/ais/ais/notify"
)

const rules = `<NotificationConfiguration><QueueConfiguration><Queue>arn:ais:sqs::orders:webhook</Queue>
<Event>s3:ObjectCreated:*</Event><Event>s3:ObjectRemoved:*</Event></QueueConfiguration></NotificationConfiguration>`

type rig struct {
	*Emitter
	cluster *nodetest.Cluster
	journal watch.Journal
	stored  []map[string]any // the records in the outbox
}

func newRig(t *testing.T) *rig {
	r := &rig{cluster: nodetest.New(t, 3)}
	n := r.cluster.Nodes[0]
	put := func(_ context.Context, p *ais.PutRequest) (*ais.Object, error) {
		if home, _ := n.State.Map().Home(n.State.Slot(p.Bucket.ID, p.Name)); home != 1 || p.Bucket.Name != notify.Bucket {
			t.Errorf("event %s/%s has the home %s, want this node", p.Bucket.Name, p.Name, home)
		}
		var message struct{ Records []map[string]any }
		body, err := io.ReadAll(p.Body)
		if err == nil {
			err = json.Unmarshal(body, &message)
		}
		r.stored = append(r.stored, message.Records...)
		return nil, err
	}
	r.Emitter = NewEmitter(n.State, control.NewBuckets(n, nil, time.Now), put, &r.journal)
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

func TestUnwantedEventsCostNothing(t *testing.T) {
	r := newRig(t)
	put, o := &ais.PutRequest{Bucket: r.cluster.CreateBucket("photos", nil)}, &ais.Object{}
	if n := testing.AllocsPerRun(10, func() { _ = r.Put(t.Context(), put, o) }); n != 0 || len(r.stored) != 0 {
		t.Errorf("got %v allocations and %d events, want none", n, len(r.stored))
	}
}
