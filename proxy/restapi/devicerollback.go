package restapi

import (
	"context"
	"net/http"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais/cmap/control"
)

func (h *Handler) rollbackDevice(w http.ResponseWriter, r *http.Request) error {
	force, err := readForce(r)
	if err != nil {
		return err
	}
	v, d, err := h.deviceOf(r)
	if err != nil {
		return err
	}
	s, err := d.Snapshot(chi.URLParam(r, "snapshot"))
	if err != nil {
		return err
	}
	if err := h.checkUnused(r, d, nil, force); err != nil {
		return err
	}
	if err := h.propose(r, control.DeviceRollback{ID: d.ID, Token: d.Token, Base: s.Layer}); err != nil {
		return err
	}
	// Until the former owner knows of the rollback, it could accept a login and write to the abandoned layer.
	known := h.awaitDevice(r.Context(), d.ID, snapshotMax, func(ctx context.Context, now *control.Device) bool {
		former := *now
		former.Owner = d.Owner
		_, err := h.config.Devices.Sessions(ctx, &former)
		return err == nil
	})
	if !known {
		warn(w, "the device is rolled back, but its former owner "+d.Owner.Node.String()+" does not answer: wait until that node is down before you log in")
	}
	if _, served := v.OwnerOf(d); served {
		h.awaitDevice(r.Context(), d.ID, claimMax, func(_ context.Context, d *control.Device) bool { return d.Owner.Node != 0 })
	}
	return h.answerDevice(w, http.StatusOK, d.ID)
}
