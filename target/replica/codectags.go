package replica

import "github.com/ais/ais"

// appendTags appends the filter of a tag search, and nothing for another listing.
func appendTags(b []byte, filter *ais.TagFilter) []byte {
	if filter == nil {
		return b
	}
	b = appendCount(b, len(*filter))
	for _, tag := range *filter {
		b = appendBlob(appendBlob(b, tag.Name), tag.Value)
	}
	return b
}

func (d *decoder) tags(present bool) *ais.TagFilter {
	if !present {
		return nil
	}
	return new(ais.TagFilter(list(d, 2*4, func() ais.Pair { return ais.Pair{Name: d.text(), Value: d.text()} })))
}
