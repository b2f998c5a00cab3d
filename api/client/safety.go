package client

import (
	"context"
	"net/http"
	"net/url"
	"strings"
)

// StopQuery names what is to be stopped.
type StopQuery struct {
	Nodes     []string // IDs
	Mountpath string   // if set, only this disk of each node, by its directory or ID
	Destroy   bool     // ask whether data would be lost, instead of whether it stays available
}

// OKToStop asks whether the cluster can do without some nodes or disks now. A negative answer is no error.
func (c *Client) OKToStop(ctx context.Context, q StopQuery) (*StopCheck, error) {
	query := url.Values{"node": {strings.Join(q.Nodes, ",")}}
	if q.Mountpath != "" {
		query.Set("mountpath", q.Mountpath)
	}
	if q.Destroy {
		query.Set("destroy", "true")
	}
	out := new(StopCheck)
	return out, c.json(ctx, http.MethodGet, "/v1/cluster/ok-to-stop", query, nil, out)
}
