// Package iam translates the part of AWS's IAM API that maps onto users, groups, policies and access keys.
//
//	POST / → s3 verifies the signature → Service.Serve → accounts → control state
//
// It stores nothing and has no access rules of its own. An action needs the permission of the matching REST route, reads
// a view of the control state, and makes at most one change, through package accounts.
//
// IAM changes one attachment at a time, whereas the control state replaces whole records. So an edit names the revision
// that it has read, and begins again if another request has overtaken it. The package starts no goroutine.
package iam
