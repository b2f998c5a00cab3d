// Package kdf says how much work it takes to derive a key from a secret.
package kdf
