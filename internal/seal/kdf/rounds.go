//go:build !miniature

package kdf

// Rounds is the iteration count of PBKDF2. Each guess at a secret takes about a tenth of a second.
const Rounds = 1 << 18
