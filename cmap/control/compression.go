package control

import (
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
	"github.com/ais/ais/internal/userinput"
)

// ParseCompression reads a bucket's compression. It returns ais.CompressionZstd or ais.CompressionOff.
func ParseCompression(text string) (string, error) {
	switch {
	case strings.EqualFold(strings.TrimSpace(text), ais.CompressionZstd), userinput.On(text):
		return ais.CompressionZstd, nil
	case userinput.Off(text):
		return ais.CompressionOff, nil
	}
	return "", ais.Errorf(ais.Invalid, "compression %.40q: want zstd or off", text)
}

// SetCompression gives b a compression that ParseCompression has returned, as the choice of a user.
func SetCompression(v *View, b *ais.Bucket, compression string) {
	b.Compression = compression
	if compression == ais.CompressionOff && v.level < feature.DeclinedCompression {
		b.Compression = ""
	}
}

func checkCompressionLevel(v *View, b *ais.Bucket) error {
	if b.Compression != ais.CompressionOff {
		return nil
	}
	return feature.Require(v.level, feature.DeclinedCompression, "a bucket that declines compression")
}

func checkBucketCompression(s string) error {
	if s != ais.CompressionZstd && s != ais.CompressionOff {
		return ais.Errorf(ais.Invalid, "%.40q: want zstd or off", s)
	}
	return nil
}

// hasLevel16Fields reports whether a bucket has fields that need a later version of its command.
func hasLevel16Fields(b *ais.Bucket) bool {
	return b.Compression != "" || b.ExpectWriteSeconds != 0 || b.WrittenUnix != 0
}
