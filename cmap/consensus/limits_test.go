package consensus

import (
	"fmt"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

func TestLargeCommandsAreCompactedAndThenRefused(t *testing.T) {
	const size = 500 << 10
	r := newRig(t)
	r.form(1)
	m := r.primary().machine
	m.cfg.SnapshotEvery = snapshotEveryDefault
	properties := map[string]string{"rules": strings.Repeat("x", size)}
	var err error
	for i := 0; i < 60 && err == nil; i++ {
		err = r.propose(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprint("bucket", i), Properties: properties}}).Err
	}
	if !ais.IsKind(err, ais.Invalid) || m.office.pendingBytes != 0 {
		t.Errorf("got %v with %d bytes pending, want Invalid and none", err, m.office.pendingBytes)
	}
	if first, _ := m.storage.FirstIndex(); (m.applied-first)*size > logBytesMax+logTailBytes {
		t.Errorf("entries %d to %d are still in memory", first, m.applied)
	}
}

func TestALargeStateIsNotEncodedForEveryPull(t *testing.T) {
	r := newRig(t)
	r.form(2)
	properties := map[string]string{"rules": strings.Repeat("x", 500<<10)}
	for i := range 9 {
		r.propose(control.BucketCreate{Bucket: ais.Bucket{Name: fmt.Sprint("bucket", i), Properties: properties}})
	}
	m := r.primary().machine
	for range 3 {
		m.receivePull(2, &Pull{Seat: r.node(2).Seat})
	}
	if got := m.refused["pull during a snapshot"]; got != 2 {
		t.Errorf("%d of 3 pulls refused, want 2", got)
	}
}
