//go:build !miniature

package ais

// Slots is the number of parts into which the key space is cut. It is fixed for ever: a slot is
// the top 16 bits of a hash, and it is written into every record.
const Slots = 1 << 16
