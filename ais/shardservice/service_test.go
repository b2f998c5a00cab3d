package shardservice

import "testing"

func TestReadsAheadLeaveMostPermits(t *testing.T) {
	p := packed{bulk: make(chan struct{}, bulkReaders)}
	count := func(take func() func()) (granted int) {
		for take() != nil {
			granted++
		}
		return granted
	}
	if spare, bulk := count(p.Spare), count(p.Bulk); spare != 8 || bulk != 24 {
		t.Errorf("got %d spare permits and %d others, want 8 and 24", spare, bulk)
	}
}
