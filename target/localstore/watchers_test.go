package localstore

import (
	"context"
	"fmt"
	"testing"

	"github.com/ais/ais"
)

// changingKey is a watched key whose current object changes with a delete: a version, absent or unreadable.
type changingKey struct {
	Target
	now, after byte
	existed    bool // what the delete reports
}

const (
	absent     = 0
	unreadable = 255
)

func (k *changingKey) Stat(context.Context, *ais.Bucket, string, *ais.VersionID) (*ais.Object, error) {
	switch k.now {
	case absent:
		return nil, ais.Errorf(ais.NotFound, "no such object")
	case unreadable:
		return nil, ais.Errorf(ais.Unavailable, "no replica")
	}
	return &ais.Object{Version: ais.VersionID{k.now}}, nil
}

func (k *changingKey) Delete(context.Context, *ais.DeleteRequest) (ais.DeleteResult, error) {
	k.now = k.after
	return ais.DeleteResult{Existed: k.existed}, nil
}

// keyWatcher is the events of a changingKey.
type keyWatcher struct {
	fakeEvents
	heard string
}

func (w *keyWatcher) Watched(*ais.Bucket) bool { return true }

func (w *keyWatcher) CurrentDeleted(_ *ais.DeleteRequest, _ ais.DeleteResult, now *ais.Object) {
	if now == nil {
		w.heard += "removed"
		return
	}
	w.heard += fmt.Sprint("version ", now.Version[0])
}

func TestWatchersHearOnlyOfTheCurrentObject(t *testing.T) {
	version := &ais.VersionID{9}
	for name, test := range map[string]struct {
		request       ais.DeleteRequest
		before, after byte
		want          string
	}{
		"an object":                   {ais.DeleteRequest{}, 1, absent, "removed"},
		"an unreadable object":        {ais.DeleteRequest{}, unreadable, absent, "removed"},
		"a missing key":               {ais.DeleteRequest{}, absent, absent, ""},
		"a repeat":                    {ais.DeleteRequest{RepeatAfter: ais.Stamp{1}}, absent, absent, "removed"},
		"an old version":              {ais.DeleteRequest{Version: version}, 2, 2, ""},
		"a version below a marker":    {ais.DeleteRequest{Version: version}, absent, absent, ""},
		"the only version":            {ais.DeleteRequest{Version: version}, 9, absent, "removed"},
		"the newer of two":            {ais.DeleteRequest{Version: version}, 9, 1, "version 1"},
		"a marker above a version":    {ais.DeleteRequest{Version: version}, absent, 1, "version 1"},
		"a version, in doubt":         {ais.DeleteRequest{Version: version}, 2, unreadable, ""},
		"another site's older marker": {ais.DeleteRequest{Condition: ais.Condition{Arrival: &ais.Arrival{}}}, 2, 2, ""},
		"an expiry":                   {ais.DeleteRequest{Version: version, Noncurrent: true}, unreadable, absent, ""},
		"a freeing":                   {ais.DeleteRequest{Version: version, Freeing: true}, unreadable, absent, ""},
	} {
		r := newRig(t)
		var w keyWatcher
		r.Attach(&changingKey{now: test.before, after: test.after}, &w)
		test.request.Bucket = &ais.Bucket{}
		if _, err := r.Delete(t.Context(), &test.request); err != nil || w.heard != test.want || w.count != 1 {
			t.Errorf("%s: watchers heard %q, want %q; %d events for rules; error %v", name, w.heard, test.want, w.count, err)
		}
	}
}

func TestWatchersHearOfADeleteThatAWriteHasOvertaken(t *testing.T) {
	for want, version := range map[string]*ais.VersionID{"removed": nil, "": {9}} {
		r := newRig(t)
		var w keyWatcher
		r.Attach(&changingKey{now: absent, after: absent, existed: true}, &w)
		if _, err := r.Delete(t.Context(), &ais.DeleteRequest{Bucket: &ais.Bucket{}, Version: version}); err != nil || w.heard != want {
			t.Errorf("version %v: watchers heard %q, want %q; error %v", version, w.heard, want, err)
		}
	}
}
