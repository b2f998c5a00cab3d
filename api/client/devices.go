package client

import (
	"context"
	"net/http"
	"net/url"
	"strconv"
)

func devicePath(name string) string { return "/v1/devices/" + url.PathEscape(name) }

// Devices returns all block devices by name, without their sessions.
func (c *Client) Devices(ctx context.Context) ([]Device, error) {
	var out DeviceList
	err := c.json(ctx, http.MethodGet, "/v1/devices", nil, nil, &out)
	return out.Devices, err
}

// Device returns a block device with its sessions.
func (c *Client) Device(ctx context.Context, name string) (*Device, error) {
	d := new(Device)
	return d, c.json(ctx, http.MethodGet, devicePath(name), nil, nil, d)
}

// CreateDevice creates a block device. A clone is in the state "cloning" until a job has copied its source.
func (c *Client) CreateDevice(ctx context.Context, create DeviceCreate) (*Device, error) {
	d := new(Device)
	return d, c.json(ctx, http.MethodPost, "/v1/devices", nil, create, d)
}

// ChangeDevice grows a block device, changes who may log in, or brings it back online.
func (c *Client) ChangeDevice(ctx context.Context, name string, change DeviceChange) (*Device, error) {
	d := new(Device)
	return d, c.json(ctx, http.MethodPatch, devicePath(name), nil, change, d)
}

// DeleteDevice ends all I/O of a block device. It stays in the state "removing" until a job has deleted its contents.
// Without force, a device with sessions or snapshots is refused.
func (c *Client) DeleteDevice(ctx context.Context, name string, force bool) error {
	return c.json(ctx, http.MethodDelete, devicePath(name), url.Values{"force": {strconv.FormatBool(force)}}, nil, nil)
}

// CreateSnapshot takes a snapshot of a block device, and returns the device.
func (c *Client) CreateSnapshot(ctx context.Context, device, name string) (*Device, error) {
	d := new(Device)
	return d, c.json(ctx, http.MethodPost, devicePath(device)+"/snapshots", nil, DeviceSnapshotCreate{Name: name}, d)
}

// DeleteSnapshot removes a snapshot. Without force, one with sessions is refused.
func (c *Client) DeleteSnapshot(ctx context.Context, device, name string, force bool) error {
	return c.json(ctx, http.MethodDelete, devicePath(device)+"/snapshots/"+url.PathEscape(name), url.Values{"force": {strconv.FormatBool(force)}}, nil, nil)
}

// RollbackDevice gives a block device the content and size of one of its snapshots. Without force it fails while an
// initiator is logged in to the device.
func (c *Client) RollbackDevice(ctx context.Context, device, snapshot string, force bool) (*Device, error) {
	d := new(Device)
	return d, c.json(ctx, http.MethodPost, devicePath(device)+"/snapshots/"+url.PathEscape(snapshot)+"/rollback", url.Values{"force": {strconv.FormatBool(force)}}, nil, d)
}
