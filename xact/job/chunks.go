package job

import (
	"context"

	"github.com/ais/ais"
	"github.com/ais/ais/control"
)

// Chunks works on the contents of block devices. The calls are safe to repeat, also by a former runner, and they wait
// out passing failures.
type Chunks interface {
	// Copy copies the allocated chunks in a range of a clone from its source, and returns their number.
	Copy(ctx context.Context, clone *control.Device, offset, length int64) (int, error)
	// Trim deletes the versions of some chunks that neither the device nor a snapshot reads. Of a device that is being
	// removed it deletes all.
	Trim(ctx context.Context, d *control.Device, keys []string) error
	// Empty waits for the running writes to a device's bucket, and reports whether it has no objects.
	Empty(ctx context.Context, b *ais.Bucket) (bool, error)
}
