// Package seal keeps small secrets unreadable where they lie: access keys in the control state, say.
//
// A Key seals by AES-256-GCM. Each purpose has a key of its own, derived by HKDF-SHA256, so what was sealed for one
// purpose does not open for another:
//
//	sealed  = nonce (12 bytes, random), ciphertext with tag
//	key     = HKDF-SHA256(master key, info "ais seal 1 " + purpose)
//
// The master key of a cluster is itself kept wrapped by the secret that all its nodes know:
//
//	wrapped = salt (16 bytes, random), nonce (12, random), ciphertext of the master key with tag
//	key     = PBKDF2-HMAC-SHA256(secret, salt, 262144 turns, 32 bytes)
//
// The package has no goroutines, no locks, and writes nothing to disk.
package seal
