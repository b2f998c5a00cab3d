package md5lanes

import "testing"

// The other tests compare only the processor's best variant with crypto/md5.
func TestAVX2AgreesWithTheBestVariant(t *testing.T) {
	if !hasVectors() {
		return // neither is ever called
	}
	data := randomBytes(chunkBytes + lanes)
	var chunks [lanes]*[chunkBytes]byte
	for i := range chunks {
		chunks[i] = (*[chunkBytes]byte)(data[i:])
	}
	var got, want state
	for range 2 {
		hashAVX2(&got, &chunks)
		hashChunks(&want, &chunks)
	}
	if got != want {
		t.Errorf("got %x, want %x", got, want)
	}
}
