// Package miniodrive reads the files of a stopped single-drive MinIO server, whose format is named xl-single. Only Remove
// changes the drive. It opens no path outside the drive. The format is known from drives that MinIO has written.
//
//	.minio.sys/format.json                      the name of the format
//	.minio.sys/buckets/BUCKET/.metadata.bin/    an object with the settings of a bucket
//	.minio.sys/config/iam/…                     an object for each user, group, policy and service account
//	BUCKET/KEY/xl.meta                          all versions of a key; the key DIR/ is in DIR__XLDIR__
//	BUCKET/KEY/UUID/part.N                      the content of a version, unless xl.meta holds it
//
// After its first eight bytes, xl.meta is a sequence of MessagePack values:
//
//	"XL2 " 01 00 03 00
//	bin32     two format numbers and a count; then for each version, newest first, a bin with a summary and a bin with a map
//	uint32    the low half of the xxHash64 of that bin's content
//	01, map   optional: the content of small versions, by version id or "null"
//
// Content is a sequence of blocks, each after its HighwayHash-256. Every part begins a new block.
// In a compressed version the blocks of each part form one S2 stream, and the ETag is that of the plain content.
//
// Memory does not grow with the number of keys: see metadataMax, batchMax, aheadSteps and namedMax. No goroutine outlives a call.
package miniodrive
