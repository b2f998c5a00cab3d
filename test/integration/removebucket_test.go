package integration

import (
	"fmt"
	"testing"

	api "github.com/ais/ais/api/client"
)

// A target is killed as the removal begins, and returns when the name belongs to a new bucket.
func TestRemovalOfABucketOutlastsAKilledTarget(t *testing.T) {
	t.Parallel()
	const bucket, small = "coded", 300
	f := startFleet(t, 3)
	n, away := f.nodes[0], f.nodes[2]
	f.makePrimary(n)
	f.storeCoded(bucket, 2)
	c := newRaw(n)
	for i := range small {
		c.put(t, bucket, fmt.Sprint("small", i), []byte("x"))
	}
	id := f.startJob(n, api.XactionStart{Kind: "remove-bucket", Bucket: bucket}).ID
	away.kill()
	f.awaitJob(n, id, "completes", completed)
	c.makeBucket(t, bucket)
	away.start()
	f.agree(hangMax)
	f.awaitSettled(hangMax)
	wantKeyCount(t, away, bucket, 0)
	eventually(t, hangMax, "the shards are freed", func() error {
		f.awaitJob(n, f.startJob(n, api.XactionStart{Kind: "vacuum"}).ID, "completes", completed)
		if bytes := f.shardBytes(); bytes > 0 {
			return fmt.Errorf("they have %d bytes", bytes)
		}
		return nil
	})
	f.proven(hangMax, n)
}
