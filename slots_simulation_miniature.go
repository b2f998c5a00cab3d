//go:build miniature && simulation

package ais

// Slots is reduced further for the scenarios, whose cost grows with it. A SlotSet needs at least 64.
const Slots = 1 << 6
