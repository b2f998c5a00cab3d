// Package minioiam reads the IAM export of a MinIO server and translates it into users, groups and policies of ais.
//
// The translation never grants more than MinIO did. Where the two differ it grants less, and says so in a Note.
// It is pure: the caller creates what the Plan lists.
package minioiam
