package sync

import _ "unsafe" // for go:linkname

//go:linkname replayBeforeLock
func replayBeforeLock()

//go:linkname replayKeepsPools
func replayKeepsPools() bool
