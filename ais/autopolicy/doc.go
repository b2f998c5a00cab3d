// Package autopolicy keeps the policy auto in step with the cluster's hardware.
//
//	each target ── its disks ──▶ control state ──▶ the primary ── the code (cmap/autocode) ──▶ control state
//	                                                    └── decommissions or detaches what waited for narrower sets
//
// It rewrites no data: xact/pack/recode does. All that it knows is in the control state, so a restart or a new primary
// loses nothing. Keeper.Run is its only goroutine. See docs/internals/auto.md.
package autopolicy
