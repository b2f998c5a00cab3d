package restapi

import (
	"context"
	"maps"
	"net/http"
	"slices"

	"github.com/go-chi/chi/v5"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/foldersize"
	"github.com/ais/ais/proxy/gate"
)

// Sizes has the targets add up their keys. *clusterstore.Store is one.
type Sizes interface {
	FolderSizes(ctx context.Context, b *ais.Bucket, prefix, after string) (foldersize.Page, error)
}

// listedPages is how many pages of a listing one request adds up where the targets cannot.
const listedPages = 5

func getSizes(h *Handler, w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "prefix", "after")
	if err != nil {
		return err
	}
	b, err := h.gate.Readable(chi.URLParam(r, "bucket"))
	if err != nil {
		return err
	}
	list := &ais.ListRequest{Bucket: b, Prefix: query.Get("prefix"), After: query.Get("after"), Limit: ais.ListLimitMax}
	if max(len(list.Prefix), len(list.After)) > ais.NameMax {
		return ais.Errorf(ais.Invalid, "prefix and after may have at most %d bytes", ais.NameMax)
	}
	askedOf(r).facts.listing = list
	page, err := sumFolders(r.Context(), h, askedOf(r).caller, *list)
	if err != nil {
		return err
	}
	out := api.FolderSizes{Prefix: list.Prefix, Folders: []api.FolderSize{}, Next: page.Next}
	for _, name := range slices.Sorted(maps.Keys(page.Folders)) {
		size := page.Folders[name]
		out.Objects += size.Objects
		out.Bytes += size.Bytes
		out.SavedBytes += size.Saved
		if name != "" {
			out.Folders = append(out.Folders, api.FolderSize{Prefix: name, Objects: size.Objects, Bytes: size.Bytes, SavedBytes: size.Saved})
		}
	}
	return answer(w, http.StatusOK, out)
}

func sumFolders(ctx context.Context, h *Handler, c *gate.Caller, list ais.ListRequest) (foldersize.Page, error) {
	b := list.Bucket
	if b.Cached() || b.At != nil {
		return foldersize.Sum(foldersize.Range{Prefix: list.Prefix, After: list.After, Pages: listedPages}, func(after string) (*ais.ListPage, error) {
			list.After = after
			return c.List(&list)
		})
	}
	if err := c.Allow(gate.ListBucket, gate.Resource{Bucket: b}); err != nil {
		return foldersize.Page{}, err
	}
	return h.config.Sizes.FolderSizes(ctx, b, list.Prefix, list.After)
}
