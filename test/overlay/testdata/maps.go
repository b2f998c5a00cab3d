package maps

import (
	"internal/abi"
	"unsafe"
)

//go:linkname replayMapHash
//go:noescape
func replayMapHash(t *abi.MapType, key unsafe.Pointer, seed uintptr) uintptr
