// Package bucketrules edits the simple rules in a bucket's lifecycle configuration.
//
// The document is the only store. A rule counts as this package's only if it has the package's id. All others are left alone.
package bucketrules
