package restapi

import (
	"context"
	"fmt"
	"net/http"
	"time"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact/rollback"
)

// Rollbacks starts and previews the rollbacks of buckets. *rollback.Service is one.
type Rollbacks interface {
	Start(ctx context.Context, r *rollback.Request) (id string, created bool, err error)
	Preview(ctx context.Context, r *rollback.Request, after string, limit int) (*rollback.Page, error)
}

func startRollback(h *Handler, w http.ResponseWriter, r *http.Request) error {
	var in api.Rollback
	if _, err := readQuery(r); err != nil {
		return err
	}
	if err := readInto(r, &in); err != nil {
		return err
	}
	request, err := admitRollback(h, r, in)
	if err != nil {
		return err
	}
	warnings := rollbackWarnings(r.Context(), h, askedOf(r).caller, request) // before the job changes the usage
	id, created, err := h.config.Rollbacks.Start(r.Context(), request)
	if err != nil {
		return err
	}
	x, err := h.cluster.JobReceipt(r.Context(), askedOf(r).caller, id)
	if err != nil {
		return err
	}
	warn(w, warnings...)
	if created {
		return answer(w, http.StatusCreated, x)
	}
	return answer(w, http.StatusOK, x)
}

func previewRollback(h *Handler, w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "snapshot", "to", "prefix", "after", "limit")
	if err != nil {
		return err
	}
	limit, err := readLimit(query.Get("limit"))
	if err != nil {
		return err
	}
	in := api.Rollback{Snapshot: query.Get("snapshot"), Prefix: query.Get("prefix")}
	if to := query.Get("to"); to != "" && in.To.UnmarshalText([]byte(to)) != nil {
		return ais.Errorf(ais.Invalid, "to=%.100s: want a time such as 2026-03-01T14:00:00Z", to)
	}
	request, err := admitRollback(h, r, in)
	if err != nil {
		return err
	}
	page, err := h.config.Rollbacks.Preview(r.Context(), request, query.Get("after"), limit)
	if err != nil {
		return err
	}
	out := api.RollbackPage{Changes: []api.RollbackChange{}, Truncated: page.Next != "", Next: page.Next}
	for _, c := range page.Changes {
		out.Changes = append(out.Changes, showRollbackChange(c))
	}
	if query.Get("after") == "" {
		warn(w, rollbackWarnings(r.Context(), h, askedOf(r).caller, request)...)
	}
	if page.Blocker != "" {
		warn(w, fmt.Sprintf("the rollback deletes nothing while it cannot restore %+.200q", page.Blocker))
	}
	return answer(w, http.StatusOK, out)
}

func admitRollback(h *Handler, r *http.Request, in api.Rollback) (*rollback.Request, error) {
	b, err := h.gate.Bucket(chi.URLParam(r, "bucket"))
	if err != nil {
		return nil, err
	}
	caller := askedOf(r).caller
	askedOf(r).facts.listing = &ais.ListRequest{Bucket: b, Prefix: in.Prefix, Limit: ais.ListLimitMax}
	if err := caller.AllowRollback(b); err != nil {
		return nil, err
	}
	if len(in.Prefix) > ais.NameMax {
		return nil, ais.Errorf(ais.Invalid, "the prefix has %d bytes: at most %d", len(in.Prefix), ais.NameMax)
	}
	starter, err := caller.RecordStarter(b)
	return &rollback.Request{Bucket: b, Snapshot: in.Snapshot, Time: in.To, Deleted: in.Deleted, Prefix: in.Prefix, Starter: starter}, err
}

func showRollbackChange(c rollback.Change) api.RollbackChange {
	out := api.RollbackChange{Name: c.Key, Action: "delete"}
	if v := c.Version; v != nil {
		out.Action = "restore"
		out.Version = v.Version.String()
		out.Size = v.Size
		out.Modified = time.UnixMilli(v.ModifiedUnix).UTC()
	}
	if c.Skipped != nil {
		out.Action = "skip"
		out.Reason = c.Skipped.Error()
	}
	return out
}
