package client

import (
	"context"
	"net/http"
)

// Folders returns the buckets and folders that policies name for the client's user, such as a home folder.
func (c *Client) Folders(ctx context.Context) ([]Folder, error) {
	var list FolderList
	err := c.json(ctx, http.MethodGet, "/v1/whoami/folders", nil, nil, &list)
	return list.Folders, err
}
