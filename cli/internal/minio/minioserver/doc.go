// Package minioserver translates the flags and variables of a single-drive MinIO server into the settings of an ordinary
// node, and a plan for its cluster.
//
//	flags, MINIO_*, their files ─► Translate ─► Server.Node  ─► node.ReadConfig
//	                                            Server.Plan  ─► provision
//	DIR/.ais.sys/   the node's directory, with its mountpath
//	DIR/NAME/       becomes a bucket if it is empty; it is never written to
//
// Translate reads files and writes none. It refuses what would start with weaker encryption or wider access than MinIO had,
// or without data that the directory holds. What MinIO does is known from its manual and from running it.
package minioserver
