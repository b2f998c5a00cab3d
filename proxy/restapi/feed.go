package restapi

import (
	"maps"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/feed"
	"github.com/ais/ais/target/tolerance"
)

var changeEvents = map[ais.ChangeKind]string{ais.ChangeWritten: "written", ais.ChangeMarker: "delete_marker", ais.ChangeRemoved: "removed"}

func (h *Handler) getChanges(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "cursor", "limit")
	if err != nil {
		return err
	}
	limit, err := readLimit(query.Get("limit"))
	if err != nil {
		return err
	}
	b, err := h.gate.Bucket(chi.URLParam(r, "bucket"))
	if err != nil {
		return err
	}
	askedOf(r).facts.listing = &ais.ListRequest{Bucket: b, Limit: limit} // policies see a listing without a prefix
	page, err := askedOf(r).caller.Changes(b, query.Get("cursor"), limit)
	if err != nil {
		return err
	}
	out := api.ChangePage{Changes: make([]api.Change, len(page.Changes)), Cursor: page.Cursor, More: page.More}
	for i := range page.Changes {
		out.Changes[i] = showChange(&page.Changes[i])
	}
	return answer(w, http.StatusOK, out)
}

func showChange(c *ais.Change) api.Change {
	shown := api.Change{Name: c.Name, Deleted: c.Deleted, Event: changeEvents[c.Kind]}
	if !c.Version.IsNull() {
		shown.Version = c.Version.String()
	}
	if !c.Current.IsNull() {
		shown.CurrentVersion = c.Current.String()
	}
	if !c.Deleted {
		shown.Size, shown.ETag, shown.Modified = c.Size, c.ETag.String(), time.UnixMilli(c.ModifiedUnix).UTC()
	}
	return shown
}

// expireLossyFeeds expires the cursors of the buckets that may lose objects when a node or a failed disk is
// forgotten. Such a loss leaves no record for the feed. The feeds answer no reader until the loss is accepted.
// It also suspends the cleanup of their archives, which may hold the last copies of those objects.
func (h *Handler) expireLossyFeeds(r *http.Request, all map[ais.BucketID]tolerance.Bucket) error {
	var feeds []*ais.Bucket
	view := h.config.State.View()
	for _, b := range view.Buckets() {
		if (b.HasFeed() || b.Archive() != "" || len(view.Receipts(b.ID)) > 0) && !b.Deleting {
			feeds = append(feeds, b)
		}
	}
	for _, b := range feeds {
		if t, known := all[b.ID]; known && t.Slots == 0 {
			continue
		}
		next := *b
		next.Properties = maps.Clone(b.Properties)
		delete(next.Properties, ais.PropertyArchiveIntact)
		if b.HasFeed() {
			feed.Restart(&next, time.Now())
		}
		if len(view.Receipts(b.ID)) > 0 {
			feed.NoteLoss(&next)
		}
		if err := h.propose(r, control.BucketUpdate{Bucket: next}); err != nil {
			return ais.Errorf(ais.Unavailable, "cannot record the loss in bucket %q: %w", b.Name, err)
		}
	}
	return nil
}
