package client

import (
	"context"
	"io"
	"net/http"
	"net/url"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/restwire"
)

func nodePath(node, rest string) string { return "/v1/nodes/" + url.PathEscape(node) + rest }

// Cluster gives the state of the cluster.
func (c *Client) Cluster(ctx context.Context) (*Cluster, error) {
	out := new(Cluster)
	return out, c.json(ctx, http.MethodGet, "/v1/cluster", nil, nil, out)
}

// DecodeMap decodes the cluster map of a node into out, which is usually a *cmap.Map or a *json.RawMessage. Node "" is
// the endpoint. The caller chooses the type because package cmap depends on other modules.
func (c *Client) DecodeMap(ctx context.Context, node string, out any) error {
	query := url.Values{"capacities": {"true"}}
	if node != "" {
		query.Set("node", node)
	}
	return c.json(ctx, http.MethodGet, "/v1/cluster/map", query, nil, out)
}

// ChangeNode does something about a node: kind Precondition where that cannot be done now.
func (c *Client) ChangeNode(ctx context.Context, node string, verb NodeVerb) (*Changed, error) {
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/nodes/"+url.PathEscape(node)+"/"+string(verb), nil, nil, out)
}

// ForceNew starts a new generation with the node that is asked; confirm is the cluster's id.
func (c *Client) ForceNew(ctx context.Context, confirm string) (*Changed, error) {
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/force-new", nil, ForceNew{Confirm: confirm}, out)
}

// NewKey has new objects encrypted under a new root key.
func (c *Client) NewKey(ctx context.Context) (*Changed, error) {
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/new-key", nil, nil, out)
}

// Export gives the control state, secrets included, as the node that is asked has it.
func (c *Client) Export(ctx context.Context) ([]byte, error) {
	resp, err := c.do(ctx, &call{method: http.MethodGet, path: "/v1/cluster/export", read: true, control: true})
	if err != nil {
		return nil, err
	}
	defer closeBody(resp)
	b, err := io.ReadAll(io.LimitReader(resp.Body, restwire.ReplyMax))
	if err != nil {
		return nil, ais.Errorf(ais.Unavailable, "export: read the reply: %w", err)
	}
	return b, nil
}

// Mountpaths gives the disks of a node.
func (c *Client) Mountpaths(ctx context.Context, node string) ([]Mountpath, error) {
	var out Mountpaths
	err := c.json(ctx, http.MethodGet, nodePath(node, "/mountpaths"), nil, nil, &out)
	return out.Mountpaths, err
}

// ChangeMountpath does something about a disk of a node, and gives all that it has then.
func (c *Client) ChangeMountpath(ctx context.Context, node string, verb MountpathVerb, change MountpathChange) ([]Mountpath, error) {
	var out Mountpaths
	err := c.json(ctx, http.MethodPost, nodePath(node, "/mountpaths/"+string(verb)), nil, change, &out)
	return out.Mountpaths, err
}

// ForgetMountpath takes a disk that is lost or disabled off the list of a node; with force though what it held may be
// nowhere else.
func (c *Client) ForgetMountpath(ctx context.Context, node, mountpath string, force bool) (*Changed, error) {
	query := url.Values{"mountpath": {mountpath}}
	if force {
		query.Set("force", "true")
	}
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/nodes/"+url.PathEscape(node)+"/forget", query, nil, out)
}

// Config gives all configuration keys with the cluster's values.
func (c *Client) Config(ctx context.Context) ([]Setting, error) {
	return c.settings(ctx, http.MethodGet, "/v1/config", nil)
}

// ChangeConfig sets configuration keys of the cluster, all or none; nil takes a key back to its default.
func (c *Client) ChangeConfig(ctx context.Context, change SettingsChange) ([]Setting, error) {
	return c.settings(ctx, http.MethodPatch, "/v1/config", change)
}

// NodeConfig gives all configuration keys with the values that hold on a node.
func (c *Client) NodeConfig(ctx context.Context, node string) ([]Setting, error) {
	return c.settings(ctx, http.MethodGet, nodePath(node, "/config"), nil)
}

// ChangeNodeConfig sets configuration keys of a node, over those of the cluster; nil takes a key back
// to the cluster's value.
func (c *Client) ChangeNodeConfig(ctx context.Context, node string, change SettingsChange) ([]Setting, error) {
	return c.settings(ctx, http.MethodPatch, nodePath(node, "/config"), change)
}

func (c *Client) settings(ctx context.Context, method, path string, change SettingsChange) ([]Setting, error) {
	var in any
	if method == http.MethodPatch {
		in = change
	}
	var out Settings
	err := c.json(ctx, method, path, nil, in, &out)
	return out.Settings, err
}

// ForceDecommission plans a node out though the others may not be able to carry what it holds.
func (c *Client) ForceDecommission(ctx context.Context, node string) (*Changed, error) {
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/nodes/"+url.PathEscape(node)+"/decommission", url.Values{"force": {"true"}}, nil, out)
}

// ForceMaintenance plans a node down though some data is unreadable while it is off.
func (c *Client) ForceMaintenance(ctx context.Context, node string) (*Changed, error) {
	out := new(Changed)
	return out, c.json(ctx, http.MethodPost, "/v1/cluster/nodes/"+url.PathEscape(node)+"/maintenance", url.Values{"force": {"true"}}, nil, out)
}
