package volume

import (
	"context"
	"errors"
	"fmt"
	"io"
	"net"
	"syscall"

	"golang.org/x/sys/unix"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/bufpool"
	"github.com/ais/ais/internal/disk/disktime"
	"github.com/ais/ais/mountpath/volume/format"
)

// WriteRange sends size bytes from offset to w.
func (rd *Reader) WriteRange(ctx context.Context, w io.Writer, offset, size int64) error {
	if offset < 0 || size < 0 || offset+size > rd.object.Size {
		return ais.Errorf(ais.Invalid, "range %d+%d of an object of %d bytes", offset, size, rd.object.Size)
	}
	if err := rd.object.CheckContent(); err != nil {
		return err
	}
	if rd.row.Kind == rowInline {
		_, err := w.Write(rd.inline[offset : offset+size])
		return err
	}
	ahead := rd.readAhead(disktime.Of(ctx), offset, size)
	defer ahead.close()
	parts, offset := rd.from(offset)
	for i := range parts {
		p := &parts[i]
		n := min(size, int64(p.Size)-offset)
		for left := n; left > 0; {
			if err := ctx.Err(); err != nil {
				return ais.Errorf(ais.Canceled, "read: %w", err)
			}
			if err := rd.s.broken(); err != nil {
				return err // the store waits for its readers before it is opened anew
			}
			seq := uint32(offset / int64(p.ExtentSize))
			in := offset % int64(p.ExtentSize)
			k := min(left, int64(p.ExtentSize)-in)
			if err := rd.writeExtent(w, &ahead, p, seq, in, k); err != nil {
				return err
			}
			offset += k
			left -= k
		}
		offset = 0
		if size -= n; size == 0 {
			return nil
		}
	}
	if size > 0 {
		return ais.Errorf(ais.Corrupt, "object %q: its parts are %d bytes short", rd.object.Name, size)
	}
	return nil
}

// writeExtent sends n bytes from offset `in` of one extent.
func (rd *Reader) writeExtent(w io.Writer, ahead *readAhead, p *format.CommitPart, seq uint32, in, n int64) error {
	var x extentRow
	var f *file
	if int(seq) < len(rd.extents) {
		x, f = rd.extents[seq], rd.files[seq]
	} else {
		var err error
		if x, f, err = rd.s.pinExtent(p.Write, seq); err != nil {
			if errors.Is(err, errMoved) {
				err = ais.Errorf(ais.Corrupt, "extent %s/%d of %q is not in the index", p.Write, seq, rd.object.Name)
			}
			return rd.corrupt(&x, err)
		}
		defer f.release()
	}
	if in+n > int64(x.Logical) {
		return rd.corrupt(&x, ais.Errorf(ais.Corrupt, "extent %s/%d has %d bytes, want %d", p.Write, seq, x.Logical, in+n))
	}
	ahead.reach(f, n, x.stored(in, n))
	switch { // compressed bytes are verified whatever the setting says
	case x.compressed() && f.id.Coded():
		return rd.corrupt(&x, sendCoded(w, ahead, &x, in, n))
	case x.compressed():
		return rd.corrupt(&x, rd.sendDecoded(f, w, &x, in, n))
	}
	if sock, ok := w.(ais.SocketWriter); ok && !rd.s.config.Load().VerifyGet {
		conn, err := sock.Socket() // for each extent: the previous one may have gone through Write
		if err != nil {
			return err
		}
		if conn != nil {
			left, err := f.sendfile(conn, x.Place.Off+int64(x.Place.HeadLen)+in, n)
			if left == 0 || err != nil {
				return err
			}
			in += n - left
			n = left
		}
	}
	if f.id.Coded() && rd.s.config.Load().VerifyGet {
		return rd.corrupt(&x, sendCoded(w, ahead, &x, in, n))
	}
	return rd.corrupt(&x, rd.sendVerified(f, w, &x, in, n))
}

// sendCoded is sendVerified for an extent in a coded set.
func sendCoded(w io.Writer, ahead *readAhead, x *extentRow, in, n int64) error {
	r, err := ahead.coded.open(x.piece(in, n), ahead.following)
	if err == nil {
		defer r.close()
		_, err = r.sendTo(w)
	}
	if err != nil {
		return fmt.Errorf("volume %s: extent at %d: %w", x.Place.Volume, x.Place.Off, err)
	}
	return nil
}

// sendDecoded is sendVerified for a compressed extent.
func (rd *Reader) sendDecoded(f *file, w io.Writer, x *extentRow, in, n int64) error {
	r := newPieceReader(pieceSource{local: f, codec: rd.s.codec}, x.piece(in, n), nil)
	defer r.close()
	if _, err := r.sendTo(w); err != nil {
		return fmt.Errorf("volume %s: extent at %d: %w", f.id, x.Place.Off, err)
	}
	return nil
}

func (rd *Reader) corrupt(x *extentRow, err error) error {
	if ais.IsKind(err, ais.Corrupt) && !errors.Is(err, errLost) {
		rd.s.event(Event{Kind: EventCorruptRead, Volume: x.Place.Volume, Offset: x.Place.Off, Err: err, Bucket: rd.object.Bucket, Name: rd.object.Name})
	}
	return err
}

// sendVerified reads whole blocks, verifies them while they are in the cache, and sends what was
// asked of them.
func (rd *Reader) sendVerified(f *file, w io.Writer, x *extentRow, in, n int64) error {
	verify := rd.s.config.Load().VerifyGet
	rec := format.Record{Stored: x.Stored, PayloadHash: x.PayloadHash}
	payload := x.Place.Off + int64(x.Place.HeadLen)
	buf := bufpool.Get(readChunk)
	defer bufpool.Put(buf)
	var table format.Table
	if verify {
		raw := make([]byte, rec.TableLen())
		err := rd.s.readChecked(f, raw, payload+int64(x.Stored), true, func() (err error) {
			if table, err = format.ParseTable(&rec, raw); err != nil {
				return fmt.Errorf("volume %s: extent at %d: %w", f.id, x.Place.Off, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
	}
	for pos := in - in%ais.BlockSize; pos < in+n; {
		k := min(readChunk, int64(x.Stored)-pos)
		if last := in + n; pos+k > last { // no more blocks than are asked for
			k = min(k, (last-pos+ais.BlockSize-1)/ais.BlockSize*ais.BlockSize)
		}
		chunk := buf[:k]
		err := rd.s.readChecked(f, chunk, payload+pos, verify, func() error {
			if !verify {
				return nil
			}
			if err := verifyBlocks(&table, pos, chunk); err != nil {
				return fmt.Errorf("volume %s: extent at %d: %w", f.id, x.Place.Off, err)
			}
			return nil
		})
		if err != nil {
			return err
		}
		from, to := max(in-pos, 0), min(in+n-pos, k)
		if _, err := w.Write(chunk[from:to]); err != nil {
			return ais.Errorf(ais.Canceled, "send: %w", err)
		}
		pos += k
	}
	return nil
}

// sendfile sends a range of the volume without copying it through this process. It leaves bytes to the caller where
// the disk has no descriptors, where too many are held by other calls, and from a read error on.
func (f *file) sendfile(conn *net.TCPConn, off, n int64) (left int64, err error) {
	r, err := f.reader()
	if err != nil {
		return n, err
	}
	defer r.Release()
	defer f.data.EndSend()
	fd, ok := r.Fd()
	if !f.data.BeginSend() || !ok {
		return n, nil
	}
	raw, err := conn.SyscallConn()
	if err != nil {
		return n, ais.Errorf(ais.Canceled, "send: %w", err)
	}
	var sendErr error
	werr := raw.Write(func(sock uintptr) bool {
		for n > 0 {
			k, err := unix.Sendfile(int(sock), fd, &off, int(min(n, 1<<30)))
			switch {
			case errors.Is(err, syscall.EAGAIN):
				return false
			case errors.Is(err, syscall.EINTR):
				continue
			case errors.Is(err, syscall.EIO):
				return true
			case err != nil:
				sendErr = err
				return true
			case k == 0:
				sendErr = ais.Errorf(ais.Corrupt, "volume %s ends at %d", f.id, off)
				return true
			}
			n -= int64(k)
		}
		return true
	})
	if sendErr == nil {
		sendErr = werr
	}
	if sendErr != nil && !ais.IsKind(sendErr, ais.Corrupt) {
		return n, ais.Errorf(ais.Canceled, "send: %w", sendErr)
	}
	return n, sendErr
}
