// Package resources divides the open-file and memory limits of the process among the parts of a node, so that no part
// can take what another needs. It computes the shares, and each part enforces its own. Admission is the
// backstop for requests that take more memory than their share assumes.
//
// Every call reads the limits from the kernel, so callers keep the result. docs/reference/limits.md lists the shares.
package resources
