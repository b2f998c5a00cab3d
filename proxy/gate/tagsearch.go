package gate

import "github.com/ais/ais"

// listTagged answers a tag search, once listing is authorized. A match discloses a tag, so the caller needs GetTagging for the
// prefix as a whole, and objects for which it is denied are left out. The page ends at an object that is shown, because its
// end is disclosed too.
func (c *Caller) listTagged(r *ais.ListRequest) (*ais.ListPage, error) {
	if err := c.Allow(GetTagging, Resource{Bucket: r.Bucket, Key: r.Prefix + "*", Remote: true}); err != nil {
		return nil, err
	}
	for q := *r; ; {
		page, err := c.listPage(&q)
		if err != nil {
			return nil, err
		}
		shown := &ais.ListPage{Truncated: page.Truncated}
		for _, e := range page.Entries {
			switch err := c.decide(GetTagging, Resource{Bucket: r.Bucket, Key: e.Name, Remote: true}); {
			case err == nil:
				shown.Entries = append(shown.Entries, e)
			case !ais.IsKind(err, ais.Denied):
				return nil, err
			}
		}
		if !page.Truncated {
			return shown, nil
		}
		if n := len(shown.Entries); n > 0 {
			shown.Next = shown.Entries[n-1].Name
			return shown, nil
		}
		q.After = page.Next
	}
}
