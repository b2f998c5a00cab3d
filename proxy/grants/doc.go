// Package grants writes read and write access to a prefix as statements of a bucket policy, and reads it back.
//
// The policy is the only store, so a grant is evaluated, exported and deleted with it. All principals with the same
// prefix and rights share two statements: one for the objects, one for listing them. A pair counts as a grant only if it is
// exactly what this package would write. Any other statement, also an edited one, is left alone. The lists of actions
// are therefore a stored format: other actions need another Sid.
//
// A public prefix is a grant to everybody, with statements of its own. Making a prefix private also edits statements that
// others have written.
package grants
