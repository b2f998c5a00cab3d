package watch

import (
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/notify"
)

func TestJournal(t *testing.T) {
	var j Journal
	now, watched := time.Unix(1, 0), &ais.Bucket{ID: 1}
	j.Add(watched, notify.Event{Object: "early"}, now)
	r := j.Read(Poll{Bucket: 1}, now)
	j.Add(&ais.Bucket{ID: 2}, notify.Event{Object: "other"}, now)
	j.Add(watched, notify.Event{Object: "key"}, now)
	if r = j.Read(Poll{1, r.Cursor}, now); len(r.Events) != 1 || r.Events[0].Key != "key" {
		t.Fatalf("got %+v, want one event", r)
	}
	for range journalSize + 1 {
		j.Add(watched, notify.Event{}, now)
	}
	if !j.Read(Poll{1, r.Cursor}, now).Overrun {
		t.Error("dropped events are not reported")
	}
	if j.Add(watched, notify.Event{}, now.Add(2*interestFor)); j.Active() {
		t.Error("the journal is active without a watcher")
	}
}
