// Package miniotest starts a real MinIO server on loopback for a test.
package miniotest
