// Package tolerance answers every question about the safety of the stored data, from one survey of what the targets
// hold. It does no I/O. docs/internals/redundancy.md defines the figures.
//
//	Survey  ─┐                     ┌─► the failures that each bucket survives
//	buckets ─┼─► Assessor.Impact ──┼─► what is unavailable, or lost, without the Removal
//	Removal ─┘                     └─► what remains to repair
//
// The reports of a large cluster list only some sets. An Inquiry chooses them, and Rest is what holds for the others.
package tolerance
