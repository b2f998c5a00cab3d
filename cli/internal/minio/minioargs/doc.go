// Package minioargs knows the flags of MinIO's server command, and brings its command lines into the form that the ais
// command parses. Unlike the server, it builds on every system.
package minioargs
