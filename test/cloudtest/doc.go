// Package cloudtest imitates Amazon S3, Google Cloud Storage and Cloudflare R2 in memory, on loopback.
//
// It is written from the vendors' documents and from public bug reports, and was never compared with the services. Dialect
// lists all that differs between them. It has no versions, and checks signatures with the AWS SDK.
//
// A Cloud has one plain port. That serves the S3 API, and is also an HTTP proxy that connects to nothing but the Cloud's own
// TLS port, under the names Host and *.Host.
package cloudtest
