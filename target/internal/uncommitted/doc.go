// Package uncommitted decides on the records above a commit watermark, which only some replicas may have: when one may be
// dropped, and in which order they are copied. It has no I/O. The enumeration in package claims runs these functions.
package uncommitted
