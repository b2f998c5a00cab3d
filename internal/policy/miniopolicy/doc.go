// Package miniopolicy translates the policies of MinIO into those of ais, for a takeover, an import and mc admin alike.
//
// A translation never grants more than MinIO would. Only what is listed here is taken to mean the same in both:
//
//	actions                       actions.go, admin.go
//	operators and condition keys  conditions.go
//	wildcards and variables       resources.go
//
// An Allow loses whatever is not listed, and a Deny applies as if that part matched. Each such loss is reported.
// TestGeneratedRulesGrantNoMoreThanInMinIO, an integration test, compares the result with MinIO. Whatever is added to a
// list must be added to its generator.
//
// The package is pure.
package miniopolicy
