// Package budget divides the open-file and memory limits of the process among the parts of a node, so that no part
// can take what another needs. It only computes the shares: each part enforces its own.
//
// Every call reads the limits from the kernel, so callers keep the result. docs/reference/limits.md lists the shares.
package budget
