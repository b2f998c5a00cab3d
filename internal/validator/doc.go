// Package validator makes and compares the ETags of editable documents: policies, rule lists, tag sets, users and groups.
//
// A validator is a digest of the content, so all nodes compute the same one, nothing is stored for it, and a change to
// something else in the same record leaves it alone.
//
// The comparison alone is not atomic. Whoever compares must write with the revision of the record that was compared, and
// compare again if another write has overtaken that one.
package validator
