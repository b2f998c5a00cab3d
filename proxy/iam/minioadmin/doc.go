// Package minioadmin translates the part of MinIO's admin API that provisioning scripts use: users, groups, policies,
// service accounts, quotas and the server's state. It was written from the traffic between mc and MinIO.
//
//	/minio/admin/v3/CALL → s3 verifies the signature → Service.Serve → accounts, clusterstatus, gate
//
// Like package iam, it stores nothing and has no access rules of its own. MinIO's nouns map as follows.
//
//	user             a user, and its access key of the same name
//	service account  any other access key of a user; those of MinIO's root belong to the user root-accounts
//	policy           its translation by package miniopolicy; minio- precedes a name that is built into ais
//	group            a group; its name and that of a policy pass through miniopolicy.EscapeName
//
// Bodies with secrets are encrypted with a key that is derived from the caller's secret key:
//
//	salt (32) | algorithm (1) | nonce (8) | chunk...
//
// A chunk is at most 16 KiB, sealed under the nonce followed by the chunk's number, from 1, in 4 little-endian bytes. Its
// additional data is 0x80 for the last chunk and 0 for the others, followed by the tag of an empty chunk number 0.
//
// The package starts no goroutine.
package minioadmin
