package scsi_test

import (
	"bytes"
	"context"
	"encoding/binary"
	"errors"
	"fmt"
	"runtime"
	"sync"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/proxy/block/scsi"
	"github.com/ais/ais/proxy/block/scsi/scsitest"
)

const (
	chunk         = 16 << 10
	testUnitReady = 0x00
	read16        = 0x88
	compareWrite  = 0x89
	write16       = 0x8a
	verify16      = 0x8f
	writeSame16   = 0x93
)

func attach(t *testing.T, device scsi.Device) *scsi.Nexus {
	n := scsi.NewUnit(t.Context(), device).Attach(t.Context())
	t.Cleanup(n.Detach)
	return n
}

// run executes a command as a transport does, in a buffer that holds another command's data.
func run(n *scsi.Nexus, cdb scsi.CDB, out []byte) scsi.Result {
	plan := n.Plan(&cdb)
	buffer := bytes.Repeat([]byte{0xee}, plan.Buffer)
	copy(buffer[:plan.Out], out)
	return n.Execute(scsi.Request{CDB: cdb, Buffer: buffer, Offered: len(out)})
}

func cdb16(code, flags byte, lba uint64, blocks uint32) scsi.CDB {
	cdb := scsi.CDB{code, flags}
	binary.BigEndian.PutUint64(cdb[2:], lba)
	binary.BigEndian.PutUint32(cdb[10:], blocks)
	return cdb
}

func unmap(ranges ...[2]uint64) (scsi.CDB, []byte) {
	list := []byte{0, byte(6 + 16*len(ranges)), 0, byte(16 * len(ranges)), 0, 0, 0, 0}
	for _, r := range ranges {
		list = binary.BigEndian.AppendUint64(binary.BigEndian.AppendUint64(list, r[0]), r[1]<<32)
	}
	return scsi.CDB{0: 0x42, 8: byte(len(list))}, list
}

func blocks(fill byte, count int) []byte { return bytes.Repeat([]byte{fill}, count*scsi.BlockSize) }

// expect checks an outcome: "good", "gone", or the sense key and code.
func expect(t *testing.T, what string, r scsi.Result, want string) []byte {
	t.Helper()
	got := "good"
	if sense := r.Sense.Bytes(); r.Gone {
		got = "gone"
	} else if r.Failed() {
		got = fmt.Sprintf("%x/%x", sense[2], sense[12:14])
	}
	if got != want || r.Failed() && r.Data != nil {
		t.Errorf("%s: got %s with %d bytes, want %s", what, got, len(r.Data), want)
	}
	return r.Data
}

type failing struct {
	scsi.Device
	err error
}

func (f failing) Read(context.Context, int64, []byte) error   { return f.err }
func (f failing) Write(context.Context, int64, []byte) error  { return f.err }
func (f failing) Discard(context.Context, int64, int64) error { return f.err }
func (f failing) Extent(context.Context, int64, int64) (int64, bool, error) {
	return 0, false, f.err
}

func TestDeviceErrorsReachTheInitiator(t *testing.T) {
	for _, c := range []struct {
		err         error
		read, write string
	}{
		{ais.Errorf(ais.Corrupt, "corrupt"), "3/1100", "3/0c00"},
		{ais.NounErrorf(ais.Unavailable, ais.NounLost, "lost"), "3/1100", "3/0c00"},
		{ais.Errorf(ais.Exhausted, "full"), "7/2707", "7/2707"},
		{ais.Errorf(ais.Unavailable, "unavailable"), "gone", "gone"},
		{fmt.Errorf("fenced: %w", scsi.ErrGone), "gone", "gone"},
		{ais.Errorf(ais.NotFound, "not found"), "4/4400", "4/4400"},
		{errors.New("other"), "4/4400", "4/4400"},
	} {
		t.Run(c.err.Error(), func(t *testing.T) {
			n := attach(t, failing{scsitest.NewMemory(1<<20, chunk), c.err})
			expect(t, "READ", run(n, cdb16(read16, 0, 0, 1), nil), c.read)
			expect(t, "VERIFY", run(n, cdb16(verify16, 0, 0, 1), nil), c.read)
			expect(t, "GET LBA STATUS", run(n, cdb16(0x9e, 0x12, 0, 24), nil), c.read)
			expect(t, "COMPARE AND WRITE", run(n, cdb16(compareWrite, 0, 0, 1), blocks(0, 2)), c.read)
			expect(t, "WRITE", run(n, cdb16(write16, 0, 0, 1), blocks(1, 1)), c.write)
			expect(t, "WRITE SAME", run(n, cdb16(writeSame16, 0, 0, 9), blocks(1, 1)), c.write)
			cdb, list := unmap([2]uint64{0, 1})
			expect(t, "UNMAP", run(n, cdb, list), c.write)
		})
	}
}

func TestEachSessionIsToldOnceOfGrowthAndResets(t *testing.T) {
	device := scsitest.NewMemory(1<<20, chunk)
	unit := scsi.NewUnit(t.Context(), device)
	sessions := []*scsi.Nexus{unit.Attach(t.Context()), unit.Attach(t.Context())}
	device.Change(func(i *scsi.Info) { i.Size = 3 << 40 })
	sessions[0].Reset()
	for _, n := range sessions {
		expect(t, "INQUIRY", run(n, scsi.CDB{0: 0x12, 4: 36}, nil), "good")
		expect(t, "first command", run(n, scsi.CDB{testUnitReady}, nil), "6/2903")
		expect(t, "second command", run(n, scsi.CDB{testUnitReady}, nil), "6/2a09")
		short := expect(t, "READ CAPACITY (10)", run(n, scsi.CDB{0x25}, nil), "good")
		long := expect(t, "READ CAPACITY (16)", run(n, cdb16(0x9e, 0x10, 0, 8), nil), "good")
		if got, want := fmt.Sprintf("%x %x", short, long), "ffffffff00000200 000000017fffffff"; got != want {
			t.Errorf("got capacities %s, want %s", got, want)
		}
		expect(t, "last block", run(n, cdb16(write16, 0, 3<<31-1, 1), blocks(1, 1)), "good")
	}
	unit.Close()
	expect(t, "closed unit", run(sessions[0], scsi.CDB{testUnitReady}, nil), "gone")
}

func TestWriteSameOfZerosFreesItsRange(t *testing.T) {
	const count = 2 * chunk / scsi.BlockSize
	device := scsitest.NewMemory(4<<20, chunk)
	n := attach(t, device)
	expect(t, "pattern", run(n, cdb16(writeSame16, 0, 0, count), blocks(7, 1)), "good")
	expect(t, "zeros without the UNMAP bit", run(n, cdb16(writeSame16, 0, 0, count), blocks(0, 1)), "good")
	if length, allocated, err := device.Extent(t.Context(), 0, 4<<20); length != 4<<20 || allocated || err != nil {
		t.Errorf("got %d bytes, allocated %v, %v, want an empty device", length, allocated, err)
	}
}

func TestWriteSameFillsExactlyItsRange(t *testing.T) {
	device := scsitest.NewMemory(4<<20, chunk)
	n := attach(t, device)
	// With the UNMAP bit, content other than zeros must still be written.
	expect(t, "pattern", run(n, cdb16(writeSame16, 0x08, 3, 5000), blocks(7, 1)), "good")
	expect(t, "no data", run(n, cdb16(writeSame16, 0x09, 10, 60), nil), "good")
	got := make([]byte, 4<<20)
	for at := 0; at < len(got); at += scsi.MaxTransfer {
		if err := device.Read(t.Context(), int64(at), got[at:][:scsi.MaxTransfer]); err != nil {
			t.Fatal(err)
		}
	}
	want := bytes.Join([][]byte{blocks(0, 3), blocks(7, 7), blocks(0, 60), blocks(7, 4933), blocks(0, 8192-5003)}, nil)
	if !bytes.Equal(got, want) {
		t.Error("the device has the wrong content")
	}
	status := expect(t, "GET LBA STATUS", run(n, cdb16(0x9e, 0x12, 33, 24), nil), "good")
	if got, want := fmt.Sprintf("%x", status[8:21]), "0000000000000021"+"0000001f"+"01"; got != want {
		t.Errorf("got descriptor %s, want %s: the rest of the second chunk, unallocated", got, want)
	}
}

func TestOneStatusDescribesALongHole(t *testing.T) {
	n := attach(t, scsitest.NewMemory(2<<30, chunk))
	status := expect(t, "GET LBA STATUS", run(n, cdb16(0x9e, 0x12, 0, 24), nil), "good")
	if got, want := fmt.Sprintf("%x", status[16:21]), "00200000"+"01"; got != want {
		t.Errorf("got descriptor %s, want %s: a GiB, unallocated", got, want)
	}
}

func TestBlockOfTheWrongSizeIsRefused(t *testing.T) {
	n := attach(t, scsitest.NewMemory(1<<20, chunk))
	for _, size := range []int{0, 256, 1536} {
		expect(t, "WRITE SAME", run(n, cdb16(writeSame16, 0, 0, 1), make([]byte, size)), "5/2400")
		expect(t, "COMPARE AND WRITE", run(n, cdb16(compareWrite, 0, 0, 1), make([]byte, size)), "5/2400")
	}
}

func TestRefusedUnmapChangesNothing(t *testing.T) {
	n := attach(t, scsitest.NewMemory(1<<30, chunk))
	expect(t, "WRITE", run(n, cdb16(write16, 0, 0, 1), blocks(1, 1)), "good")
	for want, second := range map[string][2]uint64{"5/2100": {1<<64 - 1, 2}, "5/2600": {1, scsi.MaxDiscard / scsi.BlockSize}} {
		cdb, list := unmap([2]uint64{0, 1}, second)
		expect(t, "UNMAP", run(n, cdb, list), want)
		expect(t, "VERIFY", run(n, cdb16(verify16, 0x02, 0, 1), blocks(1, 1)), "good")
	}
}

// yielding lets other commands run between the read and the write of COMPARE AND WRITE, if they can.
type yielding struct{ scsi.Device }

func (y yielding) Write(ctx context.Context, offset int64, p []byte) error {
	runtime.Gosched()
	return y.Device.Write(ctx, offset, p)
}

func TestCompareAndWriteIsAtomicAcrossSessions(t *testing.T) {
	unit := scsi.NewUnit(t.Context(), yielding{scsitest.NewMemory(1<<20, chunk)})
	var sessions sync.WaitGroup
	for range 8 {
		sessions.Go(func() {
			n := unit.Attach(t.Context())
			for added := 0; added < 25; {
				old := run(n, cdb16(read16, 0, 0, 1), nil).Data
				if !run(n, cdb16(compareWrite, 0, 0, 1), append(old, blocks(old[0]+1, 1)...)).Failed() {
					added++
				}
			}
		})
	}
	sessions.Wait()
	if got := run(unit.Attach(t.Context()), cdb16(read16, 0, 0, 1), nil).Data[0]; got != 200 {
		t.Errorf("200 increments succeeded, but the counter is %d", got)
	}
}

// FuzzCommand relies on scsitest.Memory, which panics on a call that is out of range or writes a read-only device.
func FuzzCommand(f *testing.F) {
	for _, cdb := range []scsi.CDB{
		cdb16(read16, 0, 1, 2), cdb16(write16, 0, 1, 2), cdb16(verify16, 6, 1, 2), cdb16(writeSame16, 8, 1, 40),
		cdb16(compareWrite, 0, 1, 1), cdb16(0x9e, 0x12, 1, 24), {0x12, 1, 0x83, 0, 255}, {0x5a, 0x10, 0x3f, 8: 255},
		{0xa3, 0x0c, 0x81, 0x28, 9: 255}, {0x0a, 0, 0, 1, 1}, {0x2e, 8: 1}, {0xa0, 9: 16}, {0x03, 4: 18},
	} {
		f.Add(cdb[:], []byte{}, uint16(1024), false, false)
		f.Add(cdb[:], []byte{1}, uint16(512), true, false)
	}
	cdb, list := unmap([2]uint64{0, 40}, [2]uint64{64, 1})
	f.Add(cdb[:], list, uint16(len(list)), false, false)
	f.Fuzz(func(t *testing.T, raw, data []byte, offered uint16, readOnly, otherLUN bool) {
		const size = 64 << 10
		device := scsitest.NewMemory(size, chunk)
		device.Change(func(i *scsi.Info) { i.ReadOnly = readOnly })
		n := attach(t, device)
		request := scsi.Request{Offered: int(offered)}
		copy(request.CDB[:], raw)
		if otherLUN {
			request.LUN = 1 << 48
		}
		plan := n.Plan(&request.CDB)
		if plan.Out > plan.Buffer || plan.Buffer > scsi.MaxBuffer {
			t.Fatalf("got plan %+v", plan)
		}
		// The buffer starts with stale bytes, which must reach neither the initiator nor the device.
		stale := bytes.Repeat([]byte{0xee}, 32)
		request.Buffer = bytes.Repeat(stale[:1], plan.Buffer)
		received := request.Buffer[:min(plan.Out, request.Offered)]
		clear(received)
		copy(received, bytes.ReplaceAll(data, stale[:1], []byte{0}))
		r := n.Execute(request)
		stored := make([]byte, size)
		if err := device.Read(t.Context(), 0, stored); err != nil || r.Gone || r.Err != nil {
			t.Fatalf("got %+v, then %v", r, err)
		}
		if bytes.Contains(r.Data, stale) || bytes.IndexByte(stored, stale[0]) >= 0 {
			t.Fatal("stale bytes of the buffer were returned or stored")
		}
		if (r.Failed() || otherLUN) && bytes.Count(stored, []byte{0}) != size {
			t.Fatal("a refused command changed the device")
		}
	})
}
