package control

import (
	"time"

	"github.com/ais/ais"
)

// KindBucketWritten is the kind of BucketWritten.
const KindBucketWritten Kind = "bucket.written"

// BucketWritten records the time of a write to a bucket that expects writes.
type BucketWritten struct {
	ID       ais.BucketID `json:"id"`
	TimeUnix int64        `json:"time"` // milliseconds
}

// Kind implements Command.
func (BucketWritten) Kind() Kind { return KindBucketWritten }

func (c BucketWritten) check() error { return nil }

// apply also takes an earlier time than the stored one, which may be from a wrong clock.
func (c BucketWritten) apply(next *View, _ ais.ControlIndex) (Result, error) {
	return changeKeepingRevision(next, c.ID, func(b *ais.Bucket) error {
		if b.ExpectWriteSeconds != 0 {
			b.WrittenUnix = c.TimeUnix
		}
		return nil
	})
}

// SetExpectWrite gives b a period, or with 0 removes it. A bucket that had none counts it from now.
func SetExpectWrite(b *ais.Bucket, period time.Duration, now time.Time) {
	switch {
	case period == 0:
		b.WrittenUnix = 0
	case b.ExpectWriteSeconds == 0:
		b.WrittenUnix = now.UnixMilli()
	}
	b.ExpectWriteSeconds = int64(period / time.Second)
}

// ParseExpectWrite reads a bucket's expect_write, such as "26h". It returns 0 for "off".
func ParseExpectWrite(text string) (time.Duration, error) { return parsePeriod("expect_write", text) }

// FormatExpectWrite is the reverse of ParseExpectWrite. It returns "" for 0.
func FormatExpectWrite(period time.Duration) string { return FormatUndo(period) }
