package consensus

import (
	"fmt"
	"testing"

	"go.etcd.io/raft/v3/raftpb"

	"github.com/ais/ais/cmap/raftlog"
)

func entriesOf(term, first, last uint64) (entries []*raftpb.Entry) {
	for index := first; index <= last; index++ {
		entries = append(entries, &raftpb.Entry{Term: &term, Index: &index})
	}
	return entries
}

func wantEntries(t *testing.T, b *raftlog.Batch, want string) {
	t.Helper()
	var got []string
	for _, e := range b.Entries {
		got = append(got, fmt.Sprintf("%d/%d", e.GetIndex(), e.GetTerm()))
	}
	if fmt.Sprint(got) != want {
		t.Errorf("entries as index/term: got %v, want %s", got, want)
	}
}

func TestChangesDuringAWriteAreMerged(t *testing.T) {
	var q logQueue
	q.open().append(entriesOf(1, 1, 2))
	first := q.begin()
	q.open().append(entriesOf(1, 3, 4))
	q.open().append(entriesOf(2, 2, 5))
	q.open().append(entriesOf(3, 4, 4))
	if q.begin() != nil {
		t.Fatal("a second write began during the first")
	}
	wantEntries(t, first, "[1/1 2/1]")
	q.end()
	wantEntries(t, q.begin(), "[2/2 3/2 4/3]")
}

func TestReceivedSnapshotReplacesQueuedChanges(t *testing.T) {
	var q logQueue
	q.open().append(entriesOf(1, 3, 4))
	q.open().batch.Compact = &raftlog.Snapshot{Index: 2, Term: 1}
	q.open().install(raftSnapshot(&raftlog.Snapshot{Index: 9, Term: 2}))
	q.open().append(entriesOf(2, 10, 10))
	b := q.begin()
	wantEntries(t, b, "[10/2]")
	if b.Snapshot.Index != 9 || b.Compact != nil {
		t.Errorf("got snapshot %+v and compaction %+v, want snapshot 9 alone", b.Snapshot, b.Compact)
	}
}
