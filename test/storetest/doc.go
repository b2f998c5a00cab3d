// Package storetest starts the real S3 stores of other projects on loopback for a test.
package storetest
