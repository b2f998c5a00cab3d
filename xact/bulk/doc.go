// Package bulk is the job that deletes, copies or renames all objects below a prefix, with the permissions of its starter.
//
// A delete or a rename takes only the objects that existed at its cutoff.
//
// It never replaces an object. A rename copies a key, and deletes it only if it is still the version that was copied, so
// a failure can leave both names, but never neither. A key that has to be left makes the job fail after it has done the others.
package bulk
