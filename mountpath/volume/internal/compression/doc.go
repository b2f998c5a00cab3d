// Package compression turns the content of one PUT or EXTENT record into a shorter payload, and back.
//
// The content is cut into blocks of 64 KiB. Each is stored as one zstd frame, or as it is if that saves too little.
// A directory follows, with the stored length of each block. For example, 150 KiB of which the middle is random:
//
//	| frame, 9,000 bytes | 65,536 bytes as they are | frame, 3,000 bytes | 9000 65536 3000 |
//
// The rest of the engine sees an opaque payload: it hashes, copies and codes these bytes as it does any others. Only
// readers decode them, after they have verified them. The directory is last, so that one read gets it together with
// the record's block table.
package compression
