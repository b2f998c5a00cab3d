package clusterstore

import (
	"bytes"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/rpc"
	"github.com/ais/ais/xact/job"
)

func checkRequest[Q, R any](t *testing.T, m rpc.Method[Q, R], q Q, want []byte) {
	t.Helper()
	if got, err := m.Request.Encode(q); err != nil || !bytes.Equal(got, want) {
		t.Errorf("%s: got %x, %v, want %x", m.Path, got, err, want)
	}
}

// TestReleasedRequests compares the methods with the encoders of the releases, whose bytes are golden.
func TestReleasedRequests(t *testing.T) {
	pass, deletes, abort := job.Pass{Job: "j", Token: 300}, deletion{requests: sampleDeletes()}, upload{bucketRef{300, 17}, "n", ais.WriteID{5}}
	b := &ais.Bucket{ID: 300, Revision: 17}
	checkRequest(t, deleteCall, deletes, appendDeletes(nil, sampleDeletes()))
	checkRequest(t, deleteForCall, forJob[deletion]{pass, deletes}, appendDeletes(appendPass(nil, pass), sampleDeletes()))
	checkRequest(t, abortCall, abort, appendAbort(nil, b, "n", ais.WriteID{5}))
	checkRequest(t, abortForCall, forJob[upload]{pass, abort}, appendAbort(appendPass(nil, pass), b, "n", ais.WriteID{5}))
}
