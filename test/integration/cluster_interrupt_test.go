package integration

import (
	"fmt"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
)

// untilInterrupted fills a bucket and calls round, which runs a job on it and injects a fault. If the job finished
// before the fault, round returns false and runs again on a bucket twice as large. A failed check is never repeated.
func (f *fleet) untilInterrupted(t testing.TB, prefix string, round func(bucket string, count int) bool) {
	t.Helper()
	count := sized(1200, 2000) // two pages of a listing, so that there is progress to see before the end
	if long() {
		count = 20_000
	}
	for range 7 {
		bucket := fmt.Sprintf("%s-%d", prefix, count)
		f.fillBucket(bucket, count)
		f.awaitSettled(hangMax)
		if t.Failed() || round(bucket, count) {
			return
		}
		t.Logf("the job on %d objects finished before the fault", count)
		count *= 2
	}
	t.Fatal("every job finished before the fault")
}

// startUntilProgress starts a job and waits until it has processed an object.
func (f *fleet) startUntilProgress(s api.XactionStart) *api.Xaction {
	f.t.Helper()
	id := f.startJob(f.nodes[0], s).ID
	return f.awaitJob(f.nodes[0], id, "is under way", func(x *api.Xaction) bool { return x.Objects > 0 && x.Node != "" })
}

// interruptRunner takes away the node that runs a copy. Another node must complete the job.
func (f *fleet) interruptRunner(t testing.TB, prefix string, interrupt, restore func(*node)) {
	f.untilInterrupted(t, prefix, func(bucket string, count int) bool {
		to := bucket + "-copy"
		newRaw(f.nodes[0]).makeBucket(t, to)
		x := f.startUntilProgress(api.XactionStart{Kind: "copy-bucket", Bucket: bucket, Parameters: map[string]string{"to": to}})
		if completed(x) {
			return false
		}
		runner := f.byID(x.Node)
		interrupt(runner)
		asked := f.others(runner)[0]
		reassigned := f.awaitJob(asked, x.ID, "is done", completed).Node != x.Node
		if reassigned {
			wantKeyCount(t, asked, to, count+1)
		}
		restore(runner)
		f.agree(hangMax)
		wantKeyCount(t, asked, to, count+1)
		return reassigned
	})
}

// interruptPrimary kills the primary during a deletion. Its successor must complete that job and accept another.
func (f *fleet) interruptPrimary(t testing.TB) {
	deletion := func(bucket, prefix string) api.XactionStart {
		return api.XactionStart{Kind: "delete-prefix", Bucket: bucket, Parameters: map[string]string{"prefix": prefix}}
	}
	f.untilInterrupted(t, "deleted", func(bucket string, _ int) bool {
		other := bucket + "-other"
		f.fillBucket(other, 10)
		primary := f.primary(hangMax, f.nodes[0])
		x := f.startUntilProgress(deletion(bucket, "a/"))
		if completed(x) {
			return false
		}
		primary.kill()
		asked, killed := f.others(primary)[0], time.Now()
		next := f.startJob(asked, deletion(other, "a/0000"))
		recordSince(t, "job-after-failover-s", killed)
		x = f.awaitJob(asked, x.ID, "is done", completed)
		f.awaitJob(asked, next.ID, "is done", completed)
		wantKeyCount(t, asked, bucket, 1)
		wantKeyCount(t, asked, other, 1)
		primary.start()
		f.agree(hangMax)
		return x.Ended.After(killed)
	})
}
