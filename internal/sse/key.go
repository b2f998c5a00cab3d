package sse

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hmac"
	"crypto/md5"
	"crypto/sha256"
	"encoding/binary"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal"
)

const dataKeySize = 32

// Key is the data key of one object or upload. It cannot be printed.
type Key struct{ data [dataKeySize]byte }

// String hides the key from logs.
func (*Key) String() string { return "(key)" }

// GoString does too.
func (*Key) GoString() string { return "(key)" }

// Wipe forgets the key.
func (k *Key) Wipe() { clear(k.data[:]) }

// New draws a data key and seals it by a root key, which e says the number of, or by a customer's key. What it gives beside it is the
// envelope in bytes.
func New(random io.Reader, by *seal.Key, e Envelope) (*Key, []byte, error) {
	if e.Method < Cluster || e.Method > Customer || len(e.KeyID) > TextMax || len(e.Context) > TextMax {
		return nil, nil, ais.Errorf(ais.Invalid, "encryption: method %d, key id of %d and context of %d bytes: at most %d", e.Method, len(e.KeyID), len(e.Context), TextMax)
	}
	k := &Key{}
	for _, b := range [...][]byte{k.data[:], e.salt[:]} {
		if _, err := io.ReadFull(random, b); err != nil {
			return nil, nil, ais.Errorf(ais.Internal, "generate a key: %w", err)
		}
	}
	sealed, err := by.Seal(random, purpose(&e), k.data[:])
	if err != nil {
		return nil, nil, err
	}
	if copy(e.sealed[:], sealed) != sealedSize || len(sealed) != sealedSize {
		return nil, nil, ais.Errorf(ais.Internal, "a wrapped key of %d bytes: want %d", len(sealed), sealedSize)
	}
	return k, e.encode(), nil
}

// Open gives the data key that e holds; kind Corrupt if by is not the key that it was sealed by.
func (e *Envelope) Open(by *seal.Key) (*Key, error) {
	data, err := by.Open(purpose(e), e.sealed[:])
	if err != nil {
		return nil, err
	}
	if len(data) != dataKeySize {
		return nil, damaged("length of the key")
	}
	k := &Key{data: [dataKeySize]byte(data)}
	clear(data)
	return k, nil
}

// purpose binds a sealed key to the head of its envelope. The salt in it makes each key that seals a new one.
func purpose(e *Envelope) string { return "object " + string(e.appendHead(nil)) }

// derive gives a key for one use.
func (k *Key) derive(use string, about []byte) []byte {
	h := hmac.New(sha256.New, k.data[:])
	_, _ = io.WriteString(h, use) // a hash takes all
	_, _ = h.Write(about)
	return h.Sum(nil)
}

// Tag is the entity tag of bytes with this MD5 where the tag must not tell the MD5.
func (k *Key) Tag(sum [md5.Size]byte) (tag [md5.Size]byte) {
	copy(tag[:], k.derive("ais etag 1", sum[:]))
	return tag
}

// Stream encrypts and decrypts the bytes of one piece, which is the same.
type Stream struct {
	block cipher.Block
	ctr   cipher.Stream
	at    int64 // the byte that ctr is for
}

// Stream begins a piece. write is the zero id for an object that is not in pieces.
func (k *Key) Stream(write ais.WriteID) (*Stream, error) {
	key := k.derive("ais piece 1", write[:])
	defer clear(key)
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "make a cipher: %w", err)
	}
	return &Stream{block: block}, nil
}

// XOR encrypts or decrypts src, the bytes of the piece from offset, into dst, which may be src itself.
func (s *Stream) XOR(dst, src []byte, offset int64) {
	if s.ctr == nil || s.at != offset {
		var iv [aes.BlockSize]byte
		binary.BigEndian.PutUint64(iv[8:], uint64(offset/aes.BlockSize))
		s.ctr = cipher.NewCTR(s.block, iv[:])
		var skipped [aes.BlockSize]byte
		skip := skipped[:offset%aes.BlockSize]
		s.ctr.XORKeyStream(skip, skip)
	}
	s.ctr.XORKeyStream(dst[:len(src)], src)
	s.at = offset + int64(len(src))
}
