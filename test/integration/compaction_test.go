package integration

import (
	"fmt"
	"net/http"
	"os"
	"testing"
)

// shardBytes is the size of all shard files of the fleet.
func (f *fleet) shardBytes() (bytes int64) {
	for _, n := range f.nodes {
		for _, file := range shardsOf(f.t, n) {
			if info, err := os.Stat(file); err == nil {
				bytes += info.Size()
			}
		}
	}
	return bytes
}

func TestVacuumCompactsCodedSets(t *testing.T) {
	t.Parallel()
	f, n := startTargets(t, 3)
	wantCLI(t, n, "", "bucket", "create", "cold", "--policy", "ec=2+1")
	wantCLI(t, n, "", "wait", "rebalance")
	var all, kept []value
	for i := range 90 {
		all = append(all, value{fmt.Sprint("k", i), uint64(i), 50_000 + int64(i%5)*40_000})
		storeValue(t, n, "cold", all[i])
	}
	wantCLI(t, n, "completed", "start", "ec", "cold", "--progress")
	live := int64(0)
	for i, v := range all {
		if i%3 > 0 {
			kept, live = append(kept, v), live+v.size*3/2
		} else {
			newRaw(n).want(t, http.StatusNoContent, "cold", "DELETE /@/"+v.key)
		}
	}
	wantCLI(t, n, "completed", "start", "vacuum", "--progress")
	if got := f.shardBytes(); got < live*9/10 || got > live*12/10 { // a nearly empty volume is not erasure-coded
		t.Errorf("the shards take %d bytes, want about %d", got, live)
	}
	awaitValues(t, n, "cold", kept)
}
