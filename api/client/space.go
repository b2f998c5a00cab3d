package client

import (
	"context"
	"encoding/json"
	"net/http"
)

// Space says what the cluster and each bucket store, and how much more fits under each policy.
func (c *Client) Space(ctx context.Context) (*Space, error) {
	out := new(Space)
	return out, c.json(ctx, http.MethodGet, "/v1/cluster/space", nil, nil, out)
}

// RoomWatcher is told how a request has changed the room of the cluster. A func would make Options incomparable.
type RoomWatcher interface {
	RoomChanged(RoomChange)
}

// reportRoom calls Options.OnRoom if a response has a RoomChange.
func (c *Client) reportRoom(header http.Header) {
	var change RoomChange
	if text := header.Get(HeaderRoom); c.onRoom != nil && text != "" && json.Unmarshal([]byte(text), &change) == nil {
		c.onRoom.RoomChanged(change)
	}
}
