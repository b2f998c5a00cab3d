package diskset

import (
	"bytes"
	"errors"
	"log/slog"
	"path"
	"runtime"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/mountpath/volume"
	"github.com/ais/ais/mountpath/volume/format"
)

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}

func runStore(t *testing.T, mem *disk.Mem) *volume.Store {
	st, err := volume.Open(t.Context(), volume.Options{FS: mem, Dir: "/", Cluster: 1, Target: 1, Mountpath: 1,
		Config: volume.DefaultConfig(), Logger: slog.New(slog.DiscardHandler), Clock: volume.NewClock(1, 1, 1, 1),
		Slot: func(ais.BucketID, string) ais.Slot { return 0 }, Copies: func(ais.BucketID) uint8 { return 1 },
		Now: func() int64 { return time.Now().UnixMilli() }, Events: func(volume.Event) {}})
	must(t, err)
	var running sync.WaitGroup
	running.Go(func() { _ = st.Run(t.Context()) }) // it fails once it is abandoned
	t.Cleanup(running.Wait)
	return st
}

func put(t *testing.T, st *volume.Store, payload []byte) error {
	tx, err := st.Begin(t.Context(), 1, "key")
	must(t, err)
	defer tx.End()
	_, err = tx.Put(volume.Entry{Payload: payload})
	return err
}

// A hung disk may still complete a write after its store was abandoned. It must not store another request's bytes.
func TestALateWriteDoesNotReadAReusedBuffer(t *testing.T) {
	defer runtime.GOMAXPROCS(runtime.GOMAXPROCS(1)) // a pool then returns the buffer that it got last
	payload := bytes.Repeat([]byte("payload"), 100)
	for name, writeAndReuse := range map[string]func(*testing.T, *volume.Store) error{
		"put": func(t *testing.T, to *volume.Store) error {
			body := bytes.Clone(payload)
			err := put(t, to, body)
			clear(body)
			clear(bufpool.Get(len(body)))
			return err
		},
		"copy": func(t *testing.T, to *volume.Store) error {
			from := runStore(t, disk.NewMem(disk.Options{}))
			must(t, put(t, from, payload))
			_, err := copier{from: from, to: to}.copySlot(t.Context(), 0, 1, ais.Stamp{})
			clear(bufpool.Get(len(payload)))
			return err
		},
	} {
		t.Run(name, func(t *testing.T) {
			synctest.Test(t, func(t *testing.T) {
				if !bytes.Contains(writtenLate(t, int64(len(payload)), writeAndReuse), payload) {
					t.Error("the disk has stored other bytes than the payload")
				}
			})
		})
	}
}

// writtenLate lets an append of more than minBytes hang until write has failed, and returns the volume afterwards.
func writtenLate(t *testing.T, minBytes int64, write func(*testing.T, *volume.Store) error) []byte {
	mem := disk.NewMem(disk.Options{})
	st := runStore(t, mem)
	resume := make(chan struct{})
	hung := make(chan string, 1)
	mem.SetHook(func(op disk.Op) error {
		if op.Kind == disk.OpWrite && path.Ext(op.Name) == ".vol" && op.Off >= format.HeaderSize && op.Len > minBytes {
			mem.SetHook(nil)
			hung <- op.Name
			st.Abandon(errors.New("the disk hangs"))
			<-resume
		}
		return nil
	})
	if write(t, st) == nil {
		t.Fatal("a write to a hung disk has succeeded")
	}
	close(resume)
	synctest.Wait()
	content, err := mem.ReadFile(<-hung)
	must(t, err)
	return content
}

// A change of tags gives a COMMIT a later stamp than the record that closed its upload.
func TestClosingRecordIsCopiedAfterItsCommit(t *testing.T) {
	mem := disk.NewMem(disk.Options{})
	from, to := runStore(t, mem), runStore(t, disk.NewMem(disk.Options{}))
	upload, err := from.CreateUpload(t.Context(), 1, "key", ais.Attributes{})
	must(t, err)
	body := from.Stage(1, "key")
	_, err = body.ReadFrom(t.Context(), bytes.NewReader([]byte("the only part")))
	must(t, err)
	_, err = from.PutPart(t.Context(), 1, "key", upload.ID, 1, body, ais.ETag{}, ais.Checksum{})
	must(t, err)
	tx, err := from.Begin(t.Context(), 1, "key")
	must(t, err)
	defer tx.End()
	completion, err := tx.BeginCompletion(t.Context(), upload.ID)
	must(t, err)
	defer completion.End()
	_, part, _ := completion.Part(1)
	_, err = tx.Put(volume.Entry{Parts: []format.CommitPart{part}, Upload: upload.ID})
	must(t, err)
	_, err = tx.Amend(nil, func(o *ais.Object) (ais.Attributes, error) { return o.Attributes, nil })
	must(t, err)

	const dir = "/volumes"
	names, err := mem.List(dir)
	must(t, err)
	for _, name := range names {
		stored, err := mem.ReadFile(path.Join(dir, name))
		must(t, err)
		if i := bytes.Index(stored, []byte("the only part")); i >= 0 {
			must(t, mem.Corrupt(path.Join(dir, name), int64(i), 1))
		}
	}
	if _, err := (copier{from: from, to: to}).copySlot(t.Context(), 0, 1, ais.Stamp{}); err == nil {
		t.Fatal("the copy has succeeded")
	}
	items, err := to.NameItems(1, "key")
	must(t, err)
	if len(items) > 0 {
		t.Errorf("the destination has %+v without the COMMIT", items)
	}
}
