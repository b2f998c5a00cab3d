package client

import (
	"context"
	"net/http"
	"net/url"

	"github.com/ais/ais/internal/restwire"
)

// FolderSizes adds up all current objects below a prefix. It sends several requests if there are many.
func (c *Client) FolderSizes(ctx context.Context, bucket, prefix string) (*FolderSizes, error) {
	total := &FolderSizes{Prefix: prefix, Folders: []FolderSize{}}
	for query := (url.Values{"prefix": {prefix}}); ; {
		var page FolderSizes
		if err := c.json(ctx, http.MethodGet, restwire.BucketPath(bucket)+"/sizes", query, nil, &page); err != nil {
			return nil, err
		}
		total.add(&page)
		if page.Next == "" {
			return total, nil
		}
		query.Set("after", page.Next)
	}
}

// add appends the next page, whose first folder may continue the last one.
func (s *FolderSizes) add(page *FolderSizes) {
	s.Objects += page.Objects
	s.Bytes += page.Bytes
	s.SavedBytes += page.SavedBytes
	for _, f := range page.Folders {
		last := len(s.Folders) - 1
		if last < 0 || s.Folders[last].Prefix != f.Prefix {
			s.Folders = append(s.Folders, f)
			continue
		}
		s.Folders[last].Objects += f.Objects
		s.Folders[last].Bytes += f.Bytes
		s.Folders[last].SavedBytes += f.SavedBytes
	}
}

// StartBulk starts a job that deletes, copies or renames the objects below a prefix, with the caller's permissions.
func (c *Client) StartBulk(ctx context.Context, bucket string, b Bulk) (*Xaction, error) {
	x := new(Xaction)
	return x, c.json(ctx, http.MethodPost, restwire.BucketPath(bucket)+"/bulk", nil, b, x)
}
