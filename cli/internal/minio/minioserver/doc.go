// Package minioserver translates the command line and variables of a MinIO server into the settings of an ordinary node, and a
// plan for its cluster.
//
//	drives or URLs, flags,  ─► Translate ─► Server.Node, Mountpaths ─► node.ReadConfig
//	MINIO_*, their files                    Server.Plan             ─► provision
//
//	HOME/.ais.sys/   the node's directory, on one of its drives, with that drive's mountpath
//	HOME/NAME/       becomes a bucket if it is empty; it is never written to
//	DRIVE/.ais/      the mountpath of each other drive
//
// The hosts of the URLs become the bootstrap list, so package bootstrap forms the cluster or joins it. It founds one only if every
// listed host is empty. A host counts as empty only if all its drives are mounted and blank; see readDrives.
//
// Translate reads files and writes none. It refuses what would start with weaker encryption or wider access than MinIO had,
// or without data that a drive holds. What MinIO does is known from its manual and from running it.
package minioserver
