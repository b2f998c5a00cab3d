//go:build miniature && simulation

package ais

// PartMin is reduced for the scenarios, so that their clients can afford many uploads of several parts.
const PartMin = 128 << 10
