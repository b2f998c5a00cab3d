package cli

import (
	"bufio"
	"context"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

func TestFollowChanges(t *testing.T) {
	away, expired := ais.Errorf(ais.Unavailable, "away"), ais.Errorf(ais.Precondition, "expired")
	type answer struct {
		after string // the cursor that must be sent
		takes time.Duration
		page  api.ChangePage
		err   error
	}
	answers := []answer{
		{after: "c0", page: api.ChangePage{Cursor: "c1"}},
		{after: "c1", page: api.ChangePage{Cursor: "c2"}},
		{after: "c2", page: api.ChangePage{Cursor: "c3", More: true, Changes: []api.Change{{Name: "a"}}}},
		{after: "c3", err: away},
		{after: "c3", err: away},
		{after: "c3", page: api.ChangePage{Cursor: "c4", Changes: []api.Change{{Name: "b", Deleted: true}}}},
		{after: "c4", takes: idleCursorEvery, page: api.ChangePage{Cursor: "c5"}},
		{after: "c5", err: expired},
	}
	for json, want := range map[bool]string{
		false: "cursor c1\nchanged a\ncursor c3\ndeleted b\ncursor c4\ncursor c5\n",
		true: `{"changes":[],"cursor":"c1","more":false}
{"changes":[{"name":"a","deleted":false,"event":"","size":0}],"cursor":"c3","more":true}
{"changes":[{"name":"b","deleted":true,"event":"","size":0}],"cursor":"c4","more":false}
{"changes":[],"cursor":"c5","more":false}
`,
	} {
		synctest.Test(t, func(t *testing.T) {
			var out, warnings strings.Builder
			rest := answers
			err := followChanges(t.Context(), &warnings, &changePrinter{w: bufio.NewWriter(&out), json: json}, func(cursor string) (*api.ChangePage, error) {
				a := rest[0]
				if rest = rest[1:]; cursor != a.after {
					t.Errorf("asked after %q, want %q", cursor, a.after)
				}
				<-time.After(a.takes)
				return &a.page, a.err
			}, "c0")
			if err != expired || out.String() != want || strings.Count(warnings.String(), "away") != 1 {
				t.Errorf("got %v, the warnings %q and\n%swant one warning and\n%s", err, &warnings, &out, want)
			}
		})
	}
}

func TestFollowChangesEndsWithoutAnErrorWhenInterrupted(t *testing.T) {
	ctx, interrupt := context.WithCancel(t.Context())
	err := followChanges(ctx, nil, nil, func(string) (*api.ChangePage, error) { interrupt(); return nil, ctx.Err() }, "")
	if err != nil {
		t.Error(err)
	}
}
