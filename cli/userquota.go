package cli

import (
	"strconv"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/userinput"
)

func addUserQuotaFlags(c *cobra.Command) {
	c.Flags().String("quota-bytes", "", "limit on the bytes in all buckets that the user owns, such as 1Ti; 0 or none removes it")
	c.Flags().String("quota-objects", "", "limit on the objects in all buckets that the user owns; 0 or none removes it")
}

// userQuotaFlags returns nil for a flag that was not given.
func userQuotaFlags(c *cobra.Command) (bytes, objects *int64, err error) {
	read := func(name string, parse func(string) (int64, error)) (*int64, error) {
		if f := c.Flags().Lookup(name); f.Changed {
			return parseQuota("--"+name, f.Value.String(), parse)
		}
		return nil, nil
	}
	if bytes, err = read("quota-bytes", userinput.Size); err != nil {
		return nil, nil, err
	}
	objects, err = read("quota-objects", userinput.Int)
	return bytes, objects, err
}

func addUserQuota(t *table, g *globals, bytes, objects int64, used *api.UserUsage) {
	if bytes == 0 && objects == 0 {
		return
	}
	u := &api.Usage{QuotaBytes: bytes, QuotaObjects: objects}
	if used != nil {
		u.OverQuota, u.Approximate = used.OverQuota, used.Approximate
		t.add("usage", approximately(u, g.units.size(used.Bytes)+", "+strconv.FormatInt(used.Objects, 10)+" objects"))
	}
	t.add("quota", quotaCell(g, u))
}
