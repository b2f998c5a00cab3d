package restapi

import (
	"fmt"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
)

func setCompression(c *api.BucketChange, b *ais.Bucket) (warnings []string, _ error) {
	if c.Compression == nil {
		return nil, nil
	}
	compression, err := control.ParseCompression(*c.Compression)
	if err != nil {
		return nil, err
	}
	control.SetCompression(b, compression)
	return compressionNotes([]*ais.Bucket{b}), nil
}

// compressionNotes names the buckets that encrypt their objects before they could be compressed.
func compressionNotes(buckets []*ais.Bucket) (notes []string) {
	for _, b := range buckets {
		if b.Compression != "" && b.Properties["encryption"] != "" {
			notes = append(notes, fmt.Sprintf("bucket %s has compression and default encryption: encrypted objects gain nothing; "+
				"run 'ais bucket props %[1]s compression=off'", b.Name))
		}
	}
	return bounded(notes)
}
