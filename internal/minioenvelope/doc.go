// Package minioenvelope encrypts and decrypts the bodies of MinIO's admin API.
package minioenvelope
