package restapi

import (
	"cmp"
	"fmt"
	"net/http"
	"strconv"
	"strings"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/target/retain"
)

// getRetained adds up one page of a listing of versions. No counter can have these figures, because they change with
// time and with each snapshot.
func getRetained(h *Handler, w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "after", "limit", "sizes")
	if err != nil {
		return err
	}
	limit, errLimit := readLimit(query.Get("limit"))
	sizes, errSizes := readBool(query, "sizes")
	previous, errAfter := parseRetainedCursor(query.Get("after"))
	if err := cmp.Or(errLimit, errSizes, errAfter); err != nil {
		return err
	}
	b, err := measuredBucket(h.gate, r)
	if err != nil {
		return err
	}
	list := ais.ListRequest{Bucket: b, Versions: true, Noncurrent: !sizes, CopiesOnly: true, Limit: limit}
	if previous.Name != "" {
		list.After = previous.Name
		list.AfterVersion = &previous.Version
	}
	askedOf(r).facts.listing = &list // the cursor names keys, so the conditions of a listing apply
	caller := askedOf(r).caller
	page, err := caller.List(&list)
	if err != nil {
		return err
	}
	shown := showRetained(b, retain.Measure(b, caller.Now(), previous, page.Entries), sizes)
	if page.Truncated {
		if n := len(page.Entries); n > 0 {
			previous = page.Entries[n-1]
		}
		shown.Next = fmt.Sprintf("%s:%d:%s", page.NextVersion, previous.ModifiedUnix, page.Next)
	}
	return answer(w, http.StatusOK, shown)
}

// parseRetainedCursor reads VERSION:MODIFIED:KEY. Undo keeps the next version of the key for a period from that time.
func parseRetainedCursor(text string) (ais.ListEntry, error) {
	if text == "" {
		return ais.ListEntry{}, nil
	}
	id, rest, _ := strings.Cut(text, ":")
	modified, name, _ := strings.Cut(rest, ":")
	version, errID := ais.ParseVersionID(id)
	modifiedUnix, errModified := strconv.ParseInt(modified, 10, 64)
	if errID != nil || errModified != nil || name == "" {
		return ais.ListEntry{}, ais.Errorf(ais.Invalid, "after=%.100q: want the field next of the previous page", text)
	}
	return ais.ListEntry{Name: name, Version: version, ModifiedUnix: modifiedUnix}, nil
}

func showRetained(b *ais.Bucket, space retain.Space, sizes bool) api.Retained {
	shown := api.Retained{NoncurrentBytes: space.NoncurrentBytes, UndoBytes: space.UndoBytes, SnapshotBytes: space.SnapshotBytes, Snapshots: map[string]api.SnapshotSpace{}}
	for i, s := range space.Snapshots {
		one := api.SnapshotSpace{NoncurrentBytes: s.NoncurrentBytes, ExclusiveBytes: s.ExclusiveBytes}
		if sizes { // otherwise the listing has skipped most of its objects
			one.Size = s.Bytes
		}
		if one != (api.SnapshotSpace{}) {
			shown.Snapshots[b.Snapshots[i].Name] = one
		}
	}
	return shown
}
