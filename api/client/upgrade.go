package client

import (
	"context"
	"net/http"
)

// Finalize ends the time in which an upgrade can be undone. The error is of kind Precondition while a node runs an older
// release.
func (c *Client) Finalize(ctx context.Context) (*Finalization, error) {
	out := new(Finalization)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/finalize", nil, nil, out)
}
