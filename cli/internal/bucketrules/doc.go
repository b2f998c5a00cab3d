// Package bucketrules edits the simple rules in a bucket's policy and lifecycle configuration.
//
// The documents are the only store. A statement counts as this package's only if it is exactly what the package would
// write, and a lifecycle rule only if it has the package's id. All others are left alone.
package bucketrules
