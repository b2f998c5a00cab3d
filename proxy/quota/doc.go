// Package quota adds up what the targets hold of a bucket, and enforces quotas with the result.
//
// All work is done on demand: for a request, a scrape of the metrics, or a write to a bucket that has a quota. The package
// keeps no goroutine and no durable state. docs/internals/usage.md has the design.
package quota
