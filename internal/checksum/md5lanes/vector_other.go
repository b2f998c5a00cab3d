//go:build !amd64

package md5lanes

func hasVectors() bool { return false }

func hashChunks(*state, *[lanes]*[chunkBytes]byte) { panic("md5lanes: no vector instructions") }
