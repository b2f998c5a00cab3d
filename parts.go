//go:build !(miniature && simulation)

package ais

// PartMin is the least size in bytes of every part of an upload but the last.
const PartMin = 5 << 20
