// Package autocode chooses what the policy auto means on some hardware.
//
//	control.View ── Disks ──▶ []room.Disk ── Choose ──▶ control.Auto
//	            └────────────────── Next ─────────────▶ control.Auto, for the primary to propose
//
// Nothing here does I/O. docs/internals/auto.md describes what follows from a choice.
package autocode
