package minioadmin

import (
	"context"
	"crypto/aes"
	"crypto/cipher"
	"crypto/pbkdf2"
	"crypto/rand"
	"crypto/sha256"
	"encoding/binary"
	"slices"

	"golang.org/x/crypto/argon2"
	"golang.org/x/crypto/chacha20poly1305"

	"github.com/ais/ais"
)

// The layout of an encrypted body; see the package comment.
const (
	saltBytes   = 32
	nonceBytes  = 8
	headerBytes = saltBytes + 1 + nonceBytes
	chunkBytes  = 16 << 10
	tagBytes    = 16
	keyBytes    = 32
)

// algorithm is a key derivation and a cipher. Their costs are fixed, so no request can raise them.
type algorithm byte

const (
	argon2AES    algorithm = 0
	argon2ChaCha algorithm = 1
	pbkdf2AES    algorithm = 2

	argon2KiB    = 64 << 10
	argon2Lanes  = 4
	pbkdf2Rounds = 8192
)

// envelope encrypts and decrypts bodies with one derived key.
type envelope struct {
	salt      []byte
	algorithm algorithm
	aead      cipher.AEAD
}

func newEnvelope(secret string, salt []byte, a algorithm) (*envelope, error) {
	key, err := a.deriveKey(secret, salt)
	if err != nil {
		return nil, err
	}
	aead, err := a.newCipher(key)
	return &envelope{salt: salt, algorithm: a, aead: aead}, err
}

func (a algorithm) deriveKey(secret string, salt []byte) ([]byte, error) {
	if a == pbkdf2AES {
		return pbkdf2.Key(sha256.New, secret, salt, pbkdf2Rounds, keyBytes)
	}
	return argon2.IDKey([]byte(secret), salt, 1, argon2KiB, argon2Lanes, keyBytes), nil
}

func (a algorithm) newCipher(key []byte) (cipher.AEAD, error) {
	if a == argon2ChaCha {
		return chacha20poly1305.New(key)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// readHeader returns what the key of an encrypted body is derived with.
func readHeader(body []byte) (salt []byte, a algorithm, err error) {
	if len(body) < headerBytes+tagBytes || algorithm(body[saltBytes]) > pbkdf2AES {
		return nil, 0, ais.Errorf(ais.Invalid, "the request body is not encrypted as mc encrypts it")
	}
	return body[:saltBytes], algorithm(body[saltBytes]), nil
}

// open decrypts a body that has passed readHeader.
func (e *envelope) open(body []byte) (plain []byte, err error) {
	nonce := body[saltBytes+1 : headerBytes]
	chunks := slices.Collect(slices.Chunk(body[headerBytes:], chunkBytes+tagBytes))
	for i, chunk := range chunks {
		plain, err = e.aead.Open(plain, chunkNonce(nonce, i+1), chunk, e.additionalData(nonce, i+1 == len(chunks)))
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "the request body is damaged, or not encrypted with the secret key that signed it")
		}
	}
	return plain, nil
}

// seal encrypts a body that is not empty.
func (e *envelope) seal(plain []byte) []byte {
	nonce := randomBytes(nonceBytes)
	body := slices.Concat(e.salt, []byte{byte(e.algorithm)}, nonce)
	chunks := slices.Collect(slices.Chunk(plain, chunkBytes))
	for i, chunk := range chunks {
		body = e.aead.Seal(body, chunkNonce(nonce, i+1), chunk, e.additionalData(nonce, i+1 == len(chunks)))
	}
	return body
}

func chunkNonce(nonce []byte, number int) []byte {
	return binary.LittleEndian.AppendUint32(slices.Clone(nonce), uint32(number))
}

func (e *envelope) additionalData(nonce []byte, last bool) []byte {
	flag := []byte{0}
	if last {
		flag[0] = 0x80
	}
	return e.aead.Seal(flag, chunkNonce(nonce, 0), nil, nil)
}

func randomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // it never fails
	return b
}

// queuedMax is how many requests a queue holds. One more is refused.
const queuedMax = 64

// queue runs one key derivation at a time, because each takes 64 MiB and tens of milliseconds.
type queue struct{ admitted, running chan struct{} }

func newQueue() queue {
	return queue{admitted: make(chan struct{}, queuedMax), running: make(chan struct{}, 1)}
}

func (q queue) derive(ctx context.Context, secret string, salt []byte, a algorithm) (*envelope, error) {
	select {
	case q.admitted <- struct{}{}:
		defer func() { <-q.admitted }()
	default:
		return nil, ais.Errorf(ais.Unavailable, "too many encrypted admin requests are waiting: try again")
	}
	select {
	case q.running <- struct{}{}:
		defer func() { <-q.running }()
	case <-ctx.Done():
		return nil, ctx.Err()
	}
	return newEnvelope(secret, salt, a)
}
