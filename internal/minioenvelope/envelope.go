package minioenvelope

import (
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

// The layout of an encrypted body; see the comment of package minioadmin.
const (
	SaltBytes   = 32
	nonceBytes  = 8
	headerBytes = SaltBytes + 1 + nonceBytes
	chunkBytes  = 16 << 10
	tagBytes    = 16
	keyBytes    = 32
)

// Algorithm is a key derivation and a cipher. Their costs are fixed, so no request can raise them.
type Algorithm byte

// The algorithms, and their costs.
const (
	Argon2AES    Algorithm = 0
	Argon2ChaCha Algorithm = 1
	PBKDF2AES    Algorithm = 2

	argon2KiB    = 64 << 10
	argon2Lanes  = 4
	pbkdf2Rounds = 8192
)

// Envelope encrypts and decrypts bodies with one derived key.
type Envelope struct {
	salt      []byte
	algorithm Algorithm
	aead      cipher.AEAD
}

// New derives a key. With Argon2 that takes 64 MiB.
func New(secret string, salt []byte, a Algorithm) (*Envelope, error) {
	key, err := a.deriveKey(secret, salt)
	if err != nil {
		return nil, err
	}
	aead, err := a.newCipher(key)
	return &Envelope{salt: salt, algorithm: a, aead: aead}, err
}

func (a Algorithm) deriveKey(secret string, salt []byte) ([]byte, error) {
	if a == PBKDF2AES {
		return pbkdf2.Key(sha256.New, secret, salt, pbkdf2Rounds, keyBytes)
	}
	return argon2.IDKey([]byte(secret), salt, 1, argon2KiB, argon2Lanes, keyBytes), nil
}

func (a Algorithm) newCipher(key []byte) (cipher.AEAD, error) {
	if a == Argon2ChaCha {
		return chacha20poly1305.New(key)
	}
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, err
	}
	return cipher.NewGCM(block)
}

// ReadHeader returns what the key of an encrypted body is derived with.
func ReadHeader(body []byte) (salt []byte, a Algorithm, err error) {
	if len(body) < headerBytes+tagBytes || Algorithm(body[SaltBytes]) > PBKDF2AES {
		return nil, 0, ais.Errorf(ais.Invalid, "the request body is not encrypted as mc encrypts it")
	}
	return body[:SaltBytes], Algorithm(body[SaltBytes]), nil
}

// Open decrypts a body that has passed ReadHeader.
func (e *Envelope) Open(body []byte) (plain []byte, err error) {
	nonce := body[SaltBytes+1 : headerBytes]
	chunks := slices.Collect(slices.Chunk(body[headerBytes:], chunkBytes+tagBytes))
	for i, chunk := range chunks {
		plain, err = e.aead.Open(plain, chunkNonce(nonce, i+1), chunk, e.additionalData(nonce, i+1 == len(chunks)))
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "the request body is damaged, or not encrypted with the secret key that signed it")
		}
	}
	return plain, nil
}

// Seal encrypts a body that is not empty.
func (e *Envelope) Seal(plain []byte) []byte {
	nonce := RandomBytes(nonceBytes)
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

func (e *Envelope) additionalData(nonce []byte, last bool) []byte {
	flag := []byte{0}
	if last {
		flag[0] = 0x80
	}
	return e.aead.Seal(flag, chunkNonce(nonce, 0), nil, nil)
}

// RandomBytes returns a salt or a nonce.
func RandomBytes(n int) []byte {
	b := make([]byte, n)
	_, _ = rand.Read(b) // it never fails
	return b
}
