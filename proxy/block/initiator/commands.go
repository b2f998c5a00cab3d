package initiator

import (
	"context"
	"encoding/binary"
	"errors"
	"fmt"
)

const (
	blockSize     = 512
	unitAttention = 6
	maxAttentions = 4
)

// Read fills p. The offset and the length must be multiples of 512.
func (c *Conn) Read(ctx context.Context, offset int64, p []byte) error {
	return c.transfer(ctx, 0x88, offset, nil, p)
}

// Write stores p. The offset and the length must be multiples of 512.
func (c *Conn) Write(ctx context.Context, offset int64, p []byte) error {
	return c.transfer(ctx, 0x8a, offset, p, nil)
}

func (c *Conn) transfer(ctx context.Context, code byte, offset int64, out, in []byte) error {
	cdb := [16]byte{code}
	if err := putRange(cdb[2:], offset, int64(len(out)+len(in))); err != nil {
		return err
	}
	return c.Command(ctx, cdb, out, in)
}

// Discard unmaps a range. The offset and the length must be multiples of 512.
func (c *Conn) Discard(ctx context.Context, offset, length int64) error {
	list := [24]byte{1: 22, 3: 16}
	if err := putRange(list[8:], offset, length); err != nil {
		return err
	}
	return c.Command(ctx, [16]byte{0: 0x42, 8: byte(len(list))}, list[:], nil)
}

func putRange(to []byte, offset, length int64) error {
	if (offset|length)%blockSize != 0 || offset < 0 || length < 0 || length/blockSize >= 1<<32 {
		return fmt.Errorf("invalid range of %d bytes at offset %d", length, offset)
	}
	binary.BigEndian.PutUint64(to, uint64(offset/blockSize))
	binary.BigEndian.PutUint32(to[8:], uint32(length/blockSize))
	return nil
}

// Size returns the size of the device in bytes.
func (c *Conn) Size(ctx context.Context) (int64, error) {
	data := make([]byte, 32)
	if err := c.Command(ctx, [16]byte{0: 0x9e, 1: 0x10, 13: 32}, nil, data); err != nil {
		return 0, err
	}
	return int64(binary.BigEndian.Uint64(data)+1) * int64(binary.BigEndian.Uint32(data[8:])), nil
}

// Command runs any command that sends all of out or fills all of in. It repeats the command after a unit attention.
func (c *Conn) Command(ctx context.Context, cdb [16]byte, out, in []byte) error {
	for attentions := 0; ; attentions++ {
		err := c.do(ctx, cdb, out, in)
		if e, ok := errors.AsType[*StatusError](err); !ok || e.Key != unitAttention || attentions == maxAttentions {
			return err
		}
	}
}
