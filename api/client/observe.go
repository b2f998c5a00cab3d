package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

// Performance returns the request counters of all nodes. It needs a root key.
func (c *Client) Performance(ctx context.Context) (*Performance, error) {
	out := new(Performance)
	return out, c.json(ctx, http.MethodGet, "/v1/cluster/performance", nil, nil, out)
}

// Log returns entries of one log of a node. It needs a root key. To follow a log, pass each page's cursor to the next call.
func (c *Client) Log(ctx context.Context, node string, q LogQuery) (*LogPage, error) {
	query := url.Values{}
	for name, value := range map[string]string{"log": q.Log, "severity": q.Severity, "cursor": q.Cursor} {
		if value != "" {
			query.Set(name, value)
		}
	}
	if q.Limit != 0 {
		query.Set("limit", strconv.Itoa(q.Limit))
	}
	out := new(LogPage)
	return out, c.json(ctx, http.MethodGet, nodePath(node, "/log"), query, nil, out)
}

// Top returns the busiest and slowest things of the last minute. It needs the policy monitor.
func (c *Client) Top(ctx context.Context) (*Top, error) {
	out := new(Top)
	return out, c.json(ctx, http.MethodGet, "/v1/cluster/top", nil, nil, out)
}

// Runtime returns the metrics and the goroutines of a node. It needs the policy monitor.
func (c *Client) Runtime(ctx context.Context, node string) (*NodeRuntime, error) {
	out := new(NodeRuntime)
	return out, c.json(ctx, http.MethodGet, nodePath(node, "/runtime"), nil, nil, out)
}
