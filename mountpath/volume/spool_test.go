package volume

import (
	"bytes"
	"io"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

func TestStalledUploadsBlockNoOther(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	var uploads sync.WaitGroup
	var clients []*io.PipeWriter
	for range 2 * b.config.StageBuffers {
		body, client := io.Pipe()
		clients = append(clients, client)
		uploads.Go(func() {
			g := b.s.Stage(testBucket, "stalled")
			defer g.Abort()
			if _, err := g.ReadFrom(t.Context(), body); err != io.ErrUnexpectedEOF {
				t.Errorf("an upload that was cut: got %v, want its client's error", err)
			}
		})
		if _, err := client.Write(make([]byte, 2*readPiece)); err != nil {
			t.Fatal(err)
		}
	}
	for _, size := range []int{ais.ExtentMax - 1, ais.ExtentMax, ais.ExtentMax + 1, ais.ExtentMax + readPiece, 2*ais.ExtentMax + 100_000} {
		data := noise(uint64(size), size)
		b.put("fast", data)
		b.want("fast", data)
	}
	for _, client := range clients {
		client.CloseWithError(io.ErrUnexpectedEOF)
	}
	uploads.Wait()
	if b.s.spool.file != nil {
		t.Error("the spool is still open")
	}
	b.end()
}

func TestSpoolDetectsDamage(t *testing.T) {
	b := newBench(t, disk.NewMem(disk.Options{}))
	b.start()
	defer b.end()
	x, err := b.s.spoolExtent(bytes.NewReader(noise(1, 1000)), make([]byte, readPiece))
	if err != nil {
		t.Fatal(err)
	}
	defer x.release()
	if _, err := x.file.WriteAt([]byte{1}, x.off); err != nil {
		t.Fatal(err)
	}
	if _, err := io.ReadAll(x); !ais.IsKind(err, ais.Unavailable) {
		t.Errorf("got %v, want Unavailable", err)
	}
}
