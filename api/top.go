package api

import (
	"context"
	"net/http"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap"
)

// Diagnostics reads what helps to find a fault.
type Diagnostics interface {
	Top(ctx context.Context, nodes []ais.NodeID) Top
}

func (h *Handler) getTop(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	if h.config.Diagnostics == nil {
		return noRoute(r.Method, r.URL.Path)
	}
	present, absent := h.presentNodes()
	ctx, cancel := context.WithTimeout(r.Context(), askMax)
	defer cancel()
	out := h.config.Diagnostics.Top(ctx, present)
	out.Missing = append(absent, out.Missing...)
	return answer(w, http.StatusOK, out)
}

// presentNodes divides the map into the nodes that may answer and the others.
func (h *Handler) presentNodes() (present []ais.NodeID, absent []string) {
	absent = []string{}
	for _, n := range h.config.State.View().Map().Nodes() {
		if n.State == cmap.Down || n.State == cmap.Out {
			absent = append(absent, n.ID.String())
		} else {
			present = append(present, n.ID)
		}
	}
	return present, absent
}
