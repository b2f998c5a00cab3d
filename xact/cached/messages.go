package cached

//go:generate ../../.ci/tool msgp -io=false -tests=false -unexported

type agesQuery struct {
	Bucket uint64 `msg:"bucket"`
}

// ages describes the copies of which one target is the home.
type ages struct {
	Samples []sample `msg:"samples"`
}

// sample is a copy that stands for some bytes of copies: its own, or more in a large bucket.
type sample struct {
	Filled int64 `msg:"filled"` // Unix nanoseconds
	Bytes  int64 `msg:"bytes"`
}
