package iscsi

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"math/rand/v2"
	"net"
	"slices"
	"sync"
	"testing"
	"testing/synctest"

	"github.com/ais/ais/proxy/block/initiator"
	"github.com/ais/ais/proxy/block/pdu"
	"github.com/ais/ais/proxy/block/scsi"
	"github.com/ais/ais/proxy/block/scsi/scsitest"
)

func block(fill byte) []byte { return bytes.Repeat([]byte{fill}, scsi.BlockSize) }

func TestLoginWaitsForTheWritesOfEarlierSessions(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		old, other := f.session("host"), f.session("other")
		open := f.device.shut()
		old.request(transfer(pdu.Writes, 1, 512), block(1))
		f.device.waiting()

		// A login that gives up must not make the next one forget the write.
		impatient := f.connect()
		impatient.startLogin("HOST")
		old.ended()
		impatient.loginStatus(statusUnavailable)
		p := f.connect()
		p.startLogin("host")
		p.silent()
		open()
		p.loginStatus(0)
		p.request(transfer(pdu.Reads, 1, 512), nil)
		if got := p.next(pdu.DataIn).data; !bytes.Equal(got, block(1)) {
			t.Errorf("the old write had not finished: got %d", got[0])
		}
		other.silent()
	})
}

func TestAbortsWaitForRunningWrites(t *testing.T) {
	for name, c := range map[string]struct {
		request pdu.Header
		want    pdu.Opcode
	}{
		"abort task":     {taskRequest(abortTask, 1), pdu.TaskResponse},
		"abort task set": {taskRequest(abortTaskSet, pdu.NoTag), pdu.TaskResponse},
		"clear task set": {taskRequest(clearTaskSet, pdu.NoTag), pdu.TaskResponse},
		"unit reset":     {taskRequest(unitReset, pdu.NoTag), pdu.TaskResponse},
		"target reset":   {taskRequest(targetWarmReset, pdu.NoTag), pdu.TaskResponse},
		"logout":         {pdu.New(pdu.LogoutRequest, pdu.Final, 9), pdu.LogoutResponse},
	} {
		t.Run(name, func(t *testing.T) {
			withServer(t, func(t *testing.T, f *fixture) {
				p := f.session("a")
				open := f.device.shut()
				p.request(transfer(pdu.Writes, 1, 512), block(1))
				f.device.waiting()
				p.request(c.request, nil)
				p.silent()
				open()
				m := p.next(c.want) // and no status for the write
				if free := m.Get(pdu.MaxCmdSN) - m.Get(pdu.ExpCmdSN) + 1; m.Header[2] != 0 || free != window {
					t.Errorf("got response %d and a window of %d, want 0 and %d", m.Header[2], free, window)
				}
			})
		})
	}
}

func TestDataOfAnAbortedWriteIsDropped(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := f.session("a")
		p.request(transfer(pdu.Writes, 1, 512), nil)
		r2t := p.next(pdu.R2T)
		for _, want := range []byte{functionComplete, noSuchTask} {
			p.request(taskRequest(abortTask, 1), nil)
			if got := p.next(pdu.TaskResponse).Header[2]; got != want {
				t.Errorf("got response %d, want %d", got, want)
			}
		}
		p.send(dataFor(r2t), block(1))
		p.silent()
		p.request(transfer(pdu.Reads, 1, 512), nil)
		if got := p.next(pdu.DataIn).data; !bytes.Equal(got, block(0)) {
			t.Error("the aborted write was stored")
		}
	})
}

func TestClosedUnitEndsSessionsWithoutStatus(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		busy, idle := f.session("a"), f.session("b")
		f.device.shut()
		busy.request(transfer(pdu.Writes, 1, 512), block(1))
		f.device.waiting()
		f.unit.Close()
		busy.ended()
		idle.ended()
	})
}

func TestWindowAndImmediateLimitBoundCommands(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := f.session("a")
		open := f.device.shut()
		for tag := range uint32(window + 5) {
			p.request(transfer(pdu.Writes, tag, 512), block(1))
		}
		for tag := range uint32(maxImmediate + 1) {
			h := transfer(pdu.Writes, 500+tag, 512)
			h[0] |= pdu.Immediate
			p.request(h, block(1))
		}
		p.next(pdu.Reject)
		p.request(pdu.New(pdu.NopOut|pdu.Immediate, pdu.Final, 999), []byte("ping"))
		pong := p.next(pdu.NopIn)
		if got := f.device.waiting(); got != window+maxImmediate || string(pong.data) != "ping" || pong.Get(pdu.MaxCmdSN)+1 != pong.Get(pdu.ExpCmdSN) {
			t.Errorf("got %d writes and % x with %q, want %d and a closed window", got, pong.Header, pong.data, window+maxImmediate)
		}
		open()
		for i := range uint32(window + maxImmediate) {
			if got, want := p.next(pdu.Response).Header, pong.Get(pdu.StatSN)+1+i; got.Get(pdu.StatSN) != want {
				t.Fatalf("got StatSN %d, want %d", got.Get(pdu.StatSN), want)
			}
		}
		p.silent()
	})
}

func TestLargeCommandsWaitForMemory(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		const size, fit = maxSegment, budget / scsi.MaxTransfer
		p := f.session("a")
		p.request(transfer(pdu.Writes, 100, size), nil)
		first := p.next(pdu.R2T)
		for tag := range uint32(3 * fit) {
			p.request(transfer(pdu.Writes, tag, scsi.MaxTransfer), nil)
		}
		for range fit - 1 {
			p.next(pdu.R2T)
		}
		p.silent()
		p.send(dataFor(first), make([]byte, size))
		p.good(100)
		if got := p.next(pdu.R2T).Header; got.Get(pdu.TaskTag) != fit-1 {
			t.Errorf("task %d got the memory, want the oldest that waits", got.Get(pdu.TaskTag))
		}
		p.silent()
	})
}

func TestInitiatorThatReadsNothingHoldsBoundedMemory(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := &peer{t: t, conn: f.pipe()}
		p.startLogin("a")
		var h pdu.Header
		r := pdu.Reader{From: p.conn, MaxData: defaultSegment}
		if err := r.ReadHeader(&h); err != nil {
			t.Fatal(err)
		}
		if _, err := r.Data(&h); err != nil {
			t.Fatal(err)
		}
		taken := make(chan struct{}, 100)
		go func() {
			for range cap(taken) {
				p.send(pdu.New(pdu.NopOut|pdu.Immediate, pdu.Final, 1), nil)
				taken <- struct{}{}
			}
		}()
		synctest.Wait()
		if got := len(taken); got != maxControl+1 {
			t.Errorf("the server took %d pings, want %d", got, maxControl+1)
		}
		f.session("a") // and it can still be replaced
	})
}

func TestOrderedCommandRunsAlone(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := f.session("a")
		ordered := transfer(pdu.Writes, 2, 512)
		ordered[1] |= attributeOrdered
		p.request(transfer(pdu.Writes, 1, 512), nil)
		p.request(ordered, nil)
		p.request(testUnitReady(3), nil)
		for tag := range uint32(2) {
			r2t := p.next(pdu.R2T)
			p.silent()
			p.send(dataFor(r2t), block(1))
			p.good(tag + 1)
		}
		p.good(3)
	})
}

func TestTransfersKeepToNegotiatedLengths(t *testing.T) {
	withServer(t, func(t *testing.T, f *fixture) {
		p := f.session("a", "MaxRecvDataSegmentLength=1024", "MaxBurstLength=1536", "FirstBurstLength=512")
		want := slices.Concat(block(1), block(2), block(3), block(4), block(5))
		p.request(transfer(pdu.Writes, 1, len(want)), want[:512])
		for _, burst := range [][2]uint32{{512, 1536}, {2048, 512}} {
			r2t := p.next(pdu.R2T)
			if got := [2]uint32{r2t.Get(pdu.BufferOffset), r2t.Get(pdu.DesiredLength)}; got != burst {
				t.Fatalf("got an R2T for %v, want %v", got, burst)
			}
			p.send(dataFor(r2t), want[burst[0]:][:burst[1]])
		}
		p.good(1)
		p.request(with(transfer(pdu.Reads, 2, len(want)), pdu.ExpectedLength, 3000), nil)
		for i, part := range []struct {
			flags      byte
			start, end int
		}{{0, 0, 1024}, {pdu.Final, 1024, 1536}, {pdu.Final | pdu.HasStatus | pdu.Underflow, 1536, 2560}} {
			m := p.next(pdu.DataIn)
			if m.Header[1] != part.flags || m.Get(pdu.DataSN) != uint32(i) || m.Get(pdu.BufferOffset) != uint32(part.start) ||
				!bytes.Equal(m.data, want[part.start:part.end]) {
				t.Errorf("got % x with %d bytes, want %+v", m.Header, len(m.data), part)
			}
		}
	})
}

func TestProtocolErrorEndsOnlyItsConnection(t *testing.T) {
	// Each case follows a write of two blocks with task tag 1, which is waiting for its data.
	for name, send := range map[string]func(p *peer, data pdu.Header){
		"oversized PDU":     func(p *peer, _ pdu.Header) { p.request(pdu.New(pdu.NopOut, 0, 2), make([]byte, maxSegment+1)) },
		"unknown opcode":    func(p *peer, _ pdu.Header) { p.request(pdu.New(0x1f, 0, 2), nil) },
		"second login":      func(p *peer, _ pdu.Header) { p.startLogin("a") },
		"tag in use":        func(p *peer, _ pdu.Header) { p.request(testUnitReady(1), nil) },
		"skipped number":    func(p *peer, _ pdu.Header) { p.cmdSN++; p.request(testUnitReady(2), nil) },
		"data with a read":  func(p *peer, _ pdu.Header) { p.request(transfer(pdu.Reads, 2, 512), block(1)) },
		"first burst":       func(p *peer, _ pdu.Header) { p.request(transfer(pdu.Writes, 2, 1<<20), make([]byte, smallCommand+4)) },
		"too much data":     func(p *peer, h pdu.Header) { p.send(h, make([]byte, 1536)) },
		"too little data":   func(p *peer, h pdu.Header) { p.send(h, block(1)) },
		"wrong offset":      func(p *peer, h pdu.Header) { p.send(with(h, pdu.BufferOffset, 512), make([]byte, 1024)) },
		"wrong data number": func(p *peer, h pdu.Header) { p.send(with(h, pdu.DataSN, 1), make([]byte, 1024)) },
		"unsolicited data":  func(p *peer, h pdu.Header) { p.send(with(h, pdu.TransferTag, pdu.NoTag), make([]byte, 1024)) },
	} {
		t.Run(name, func(t *testing.T) {
			withServer(t, func(t *testing.T, f *fixture) {
				p, other := f.session("a"), f.session("b")
				p.request(transfer(pdu.Writes, 1, 1024), nil)
				send(p, dataFor(p.next(pdu.R2T)))
				p.ended()
				other.request(testUnitReady(1), nil)
				other.good(1)
				if _, allocated, _ := f.device.Extent(t.Context(), 0, 512); allocated {
					t.Error("the incomplete write was stored")
				}
			})
		})
	}
}

// listen serves a directory on loopback and returns the address.
func listen(t testing.TB, d *directory) string {
	listener, err := net.Listen("tcp", "127.0.0.1:0")
	if err != nil {
		t.Fatal(err)
	}
	serve(t, NewServer(Config{Directory: d, Log: slog.New(slog.DiscardHandler)}), listener)
	return listener.Addr().String()
}

func TestManyCommandsThroughAPortal(t *testing.T) {
	const workers = 2 * window
	owner := routeTo(Route{Unit: scsi.NewUnit(t.Context(), scsitest.NewMemory(workers<<20, 16<<10))})
	portal := routeTo(Route{Redirect: listen(t, owner)})
	for _, d := range []*directory{owner, portal} {
		d.set(disk, Access{CHAP: Credentials{"u", "secret"}})
	}
	c, err := initiator.Dial(t.Context(), initiator.Config{Portal: listen(t, portal), Target: disk, Name: "a", User: "u", Secret: "secret", Digests: true})
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = c.Close() }()
	var running sync.WaitGroup
	for i := range workers {
		running.Go(func() {
			random := rand.NewChaCha8([32]byte{byte(i)})
			for range 3 {
				want := make([]byte, scsi.BlockSize<<(random.Uint64()%12))
				_, _ = random.Read(want)
				got, offset := make([]byte, len(want)), int64(i)<<20
				if err := errors.Join(c.Write(t.Context(), offset, want), c.Read(t.Context(), offset, got)); err != nil || !bytes.Equal(got, want) {
					t.Errorf("%d bytes at %d did not come back: %v", len(want), offset, err)
				}
			}
		})
	}
	running.Wait()
	size, err := c.Size(t.Context())
	if err = errors.Join(err, c.Discard(t.Context(), 0, 1<<20)); err != nil || size != workers<<20 {
		t.Fatalf("got size %d, error %v", size, err)
	}
	if got, want := fmt.Sprint(c.Write(t.Context(), size, block(1))), "SCSI status 0x02, sense key 0x5, code 0x2100"; got != want {
		t.Errorf("write beyond the end: got %s, want %s", got, want)
	}
}
