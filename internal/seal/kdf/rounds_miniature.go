//go:build miniature

package kdf

// Rounds is the iteration count of PBKDF2. Because it differs from the real one, a miniature node cannot join a real cluster.
const Rounds = 1
