package remote

import (
	"bytes"
	"context"
	"hash"
	"slices"
	"strconv"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/checksum"
	"github.com/ais/ais/internal/flow"
)

// questionsMax is how many parts of one object are asked for their size at once.
const questionsMax = 16

// Verifier compares the download of a whole object with the digest that the store has for it. Write it all bytes in order.
type Verifier struct {
	bucket Bucket
	key    string
	pinned Read
	size   int64
	want   ais.Checksum

	sum hash.Hash // nil if the store offers no way

	// Of a composite digest.
	sizes   []int64
	assumed bool // only the first and the last size are from the store
	sums    [][]byte
	written int64 // of the current part
}

// NewVerifier returns the verifier for the reply to a read with Checksum. For a composite digest it asks for the sizes of the parts.
func (b Bucket) NewVerifier(ctx context.Context, key, version string, o *Object) (*Verifier, error) {
	v := &Verifier{bucket: b, key: key, pinned: Read{Version: version, ETag: o.ETag}, size: o.Size, want: DigestOf(o.Header)}
	if v.want.Composite {
		if err := v.findSizes(ctx); err != nil || v.sizes == nil {
			return v, err
		}
	}
	v.sum = checksum.New(v.want.Algorithm)
	return v, nil
}

// Able reports whether the store has a digest that can be compared.
func (v *Verifier) Able() bool { return v.sum != nil }

// findSizes asks only for the first and the last part if they fit parts of one size, as nearly all clients make them.
func (v *Verifier) findSizes(ctx context.Context) error {
	count := int(v.want.Parts)
	if count == 1 {
		v.sizes = []int64{v.size}
		return nil
	}
	ends, err := v.ask(ctx, []int{1, count})
	if ends == nil {
		return err
	}
	if ends[0]*int64(count-1)+ends[1] == v.size {
		v.sizes = append(slices.Repeat(ends[:1], count-1), ends[1])
		v.assumed = count > 3
		return nil
	}
	v.sizes, err = v.askAll(ctx)
	return err
}

func (v *Verifier) askAll(ctx context.Context) ([]int64, error) {
	numbers := make([]int, v.want.Parts)
	for i := range numbers {
		numbers[i] = i + 1
	}
	sizes, err := v.ask(ctx, numbers)
	if total(sizes) != v.size {
		return nil, err
	}
	return sizes, err
}

// ask returns the sizes of parts, or nil if the store does not tell them.
func (v *Verifier) ask(ctx context.Context, numbers []int) ([]int64, error) {
	sizes := make([]int64, len(numbers))
	positions := make([]int, len(numbers))
	for i := range positions {
		positions[i] = i
	}
	err := flow.Each(ctx, questionsMax, positions, func(ctx context.Context, i int) error {
		read := v.pinned
		read.Part = numbers[i]
		o, err := v.bucket.Stat(ctx, v.key, read)
		if err != nil {
			return err
		}
		if o.Size < 0 || o.Header.Get("X-Amz-Mp-Parts-Count") != strconv.Itoa(int(v.want.Parts)) {
			return ais.NounErrorf(ais.Invalid, NounUnsupported, "the reply is not about a part")
		}
		sizes[i] = o.Size
		return nil
	})
	switch ais.NounOf(err) {
	case NounRefused, NounUnsupported:
		return nil, nil
	}
	if err != nil {
		return nil, err
	}
	return sizes, nil
}

// Write never fails.
func (v *Verifier) Write(p []byte) (int, error) {
	if v.sum == nil {
		return len(p), nil
	}
	rest := p
	for len(v.sums) < len(v.sizes) {
		lacking := v.sizes[len(v.sums)] - v.written
		if lacking > int64(len(rest)) {
			break
		}
		v.sum.Write(rest[:lacking])
		rest = rest[lacking:]
		v.sums = append(v.sums, v.sum.Sum(nil))
		v.sum.Reset()
		v.written = 0
	}
	v.sum.Write(rest)
	v.written += int64(len(rest))
	return len(p), nil
}

// Check returns an error of kind Corrupt if the bytes differ from the object. Able may be false afterwards.
func (v *Verifier) Check(ctx context.Context) error {
	if v.sum == nil || v.size == 0 || bytes.Equal(v.value(), v.want.Value) {
		return nil
	}
	if v.assumed {
		sizes, err := v.askAll(ctx)
		if err != nil {
			return err
		}
		if !slices.Equal(sizes, v.sizes) { // the bytes have passed, and cannot be divided again
			v.sum = nil
			return nil
		}
	}
	return Mismatch(v.want)
}

func (v *Verifier) value() []byte {
	if !v.want.Composite {
		return v.sum.Sum(nil)
	}
	value, _ := checksum.Composite(v.want.Algorithm, v.sums) // the sums are of that algorithm
	return value
}

// Mismatch is the error for a download that differs from a result of DigestOf.
func Mismatch(digest ais.Checksum) error {
	name := checksum.Name(digest.Algorithm) + " checksum"
	if digest.Algorithm == ais.ChecksumMD5 {
		name = "ETag"
	}
	return ais.Errorf(ais.Corrupt, "the bytes that the source returns do not match its %s", name)
}

func total(sizes []int64) (sum int64) {
	for _, size := range sizes {
		sum += size
	}
	return sum
}
