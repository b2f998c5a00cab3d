package compare

import (
	"context"
	"errors"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strconv"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/ais/ais/internal/disk"
)

const (
	probeWriters  = 4
	probeBlock    = 4 << 20
	probeBytesMax = 2 << 30
)

// diskRate returns the bytes per second that the disk of dir takes from writers that sync after every block. It is the
// better of direct and buffered I/O, each tried for d.
func diskRate(ctx context.Context, dir string, d time.Duration) (float64, error) {
	buffered, err := writeRate(ctx, dir, d, 0)
	if err != nil {
		return 0, err
	}
	direct, err := writeRate(ctx, dir, d, syscall.O_DIRECT)
	if errors.Is(err, syscall.EINVAL) { // the filesystem has no direct I/O
		return buffered, nil
	}
	return max(buffered, direct), err
}

func writeRate(ctx context.Context, parent string, d time.Duration, flag int) (rate float64, err error) {
	dir, err := os.MkdirTemp(parent, "bench-data.")
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, os.RemoveAll(dir)) }()
	block := disk.AlignedBuffer(probeBlock)
	_, _ = rand.NewChaCha8([32]byte{}).Read(block) // it never fails
	syscall.Sync()
	var written atomic.Int64
	var writers sync.WaitGroup
	errs := make([]error, probeWriters)
	began := time.Now()
	for i := range errs {
		writers.Go(func() {
			f, err := os.OpenFile(filepath.Join(dir, strconv.Itoa(i)), os.O_CREATE|os.O_WRONLY|flag, 0o600)
			if err != nil {
				errs[i] = err
				return
			}
			for more := true; more && err == nil; {
				if _, err = f.Write(block); err == nil {
					err = syscall.Fdatasync(int(f.Fd()))
				}
				more = written.Add(probeBlock) < probeBytesMax && time.Since(began) < d && ctx.Err() == nil
			}
			errs[i] = errors.Join(err, f.Close())
		})
	}
	writers.Wait()
	return float64(written.Load()) / time.Since(began).Seconds(), errors.Join(errs...)
}
