package seal

import (
	"crypto/aes"
	"crypto/cipher"
	"crypto/hkdf"
	"crypto/pbkdf2"
	"crypto/sha256"
	"io"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/seal/kdf"
)

const (
	// KeySize is the length of a master key, in bytes.
	KeySize   = 32
	saltSize  = 16
	stretches = kdf.Rounds // a tenth of a second for each guess at a secret
)

// Key is a master key. It cannot be printed, and is safe for any number of goroutines.
type Key struct{ master []byte }

// New makes a key of KeySize random bytes, which it keeps.
func New(master []byte) (*Key, error) {
	if len(master) != KeySize {
		return nil, ais.Errorf(ais.Invalid, "a sealing key of %d bytes: want %d", len(master), KeySize)
	}
	return &Key{master}, nil
}

// Generate returns a new random key.
func Generate(random io.Reader) (*Key, error) {
	master := make([]byte, KeySize)
	if _, err := io.ReadFull(random, master); err != nil {
		return nil, ais.Errorf(ais.Internal, "generate a key: %w", err)
	}
	return New(master)
}

// String hides the key from logs.
func (*Key) String() string { return "(key)" }

// GoString does too.
func (*Key) GoString() string { return "(key)" }

// Seal makes secret unreadable. What it gives opens with the same purpose only.
func (k *Key) Seal(random io.Reader, purpose string, secret []byte) ([]byte, error) {
	aead, err := k.aead(purpose)
	if err != nil {
		return nil, err
	}
	return sealWith(aead, random, nil, secret)
}

// Open gives back what was sealed for a purpose; kind Corrupt if it was not, or by another key.
func (k *Key) Open(purpose string, sealed []byte) ([]byte, error) {
	aead, err := k.aead(purpose)
	if err != nil {
		return nil, err
	}
	return openWith(aead, sealed)
}

func (k *Key) aead(purpose string) (cipher.AEAD, error) {
	key, err := hkdf.Key(sha256.New, k.master, nil, "ais seal 1 "+purpose, KeySize)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "derive a sealing key: %w", err)
	}
	return newAEAD(key)
}

func newAEAD(key []byte) (cipher.AEAD, error) {
	block, err := aes.NewCipher(key)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "make a cipher: %w", err)
	}
	aead, err := cipher.NewGCM(block)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "make a cipher: %w", err)
	}
	return aead, nil
}

// sealWith appends nonce and ciphertext to b.
func sealWith(aead cipher.AEAD, random io.Reader, b, secret []byte) ([]byte, error) {
	nonce := make([]byte, aead.NonceSize())
	if _, err := io.ReadFull(random, nonce); err != nil {
		return nil, ais.Errorf(ais.Internal, "generate a nonce: %w", err)
	}
	return aead.Seal(append(b, nonce...), nonce, secret, nil), nil
}

func openWith(aead cipher.AEAD, sealed []byte) ([]byte, error) {
	if len(sealed) < aead.NonceSize() {
		return nil, ais.Errorf(ais.Corrupt, "an encrypted secret of %d bytes is too short", len(sealed))
	}
	secret, err := aead.Open(nil, sealed[:aead.NonceSize()], sealed[aead.NonceSize():], nil)
	if err != nil {
		return nil, ais.Errorf(ais.Corrupt, "cannot decrypt a secret: %w", err)
	}
	return secret, nil
}

// Wrap seals the master key by a secret that people or programs chose. It takes a tenth of a second.
func (k *Key) Wrap(random io.Reader, secret string) ([]byte, error) {
	salt := make([]byte, saltSize)
	if _, err := io.ReadFull(random, salt); err != nil {
		return nil, ais.Errorf(ais.Internal, "generate a salt: %w", err)
	}
	aead, err := stretched(secret, salt)
	if err != nil {
		return nil, err
	}
	return sealWith(aead, random, salt, k.master)
}

// Unwrap gives the master key that Wrap sealed; kind Corrupt if it was sealed by another secret. It takes as long.
func Unwrap(wrapped []byte, secret string) (*Key, error) {
	if len(wrapped) < saltSize {
		return nil, ais.Errorf(ais.Corrupt, "a wrapped key of %d bytes is too short", len(wrapped))
	}
	aead, err := stretched(secret, wrapped[:saltSize])
	if err != nil {
		return nil, err
	}
	master, err := openWith(aead, wrapped[saltSize:])
	if err != nil {
		return nil, err
	}
	return New(master)
}

func stretched(secret string, salt []byte) (cipher.AEAD, error) {
	key, err := pbkdf2.Key(sha256.New, secret, salt, stretches, KeySize)
	if err != nil {
		return nil, ais.Errorf(ais.Internal, "derive a key from a secret: %w", err)
	}
	return newAEAD(key)
}
