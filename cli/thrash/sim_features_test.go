//go:build simulation

package thrash

import (
	"fmt"
	"math/rand/v2"
	"net/http"
	"time"

	api "github.com/ais/ais/api/client"
)

// addExpiry lets objects expire at an age that only a wrong clock can claim.
func (w *world) addExpiry() {
	w.setLifecycle(w.bucket, "<Rule><ID>old</ID><Status>Enabled</Status><Filter></Filter><Expiration><Days>200</Days></Expiration></Rule>")
}

func (w *world) followFeed() {
	w.changeBucket("the change feed is turned on", w.bucket, api.BucketChange{Feed: new(true)})
	w.feed = &follower{run: w.run, random: rand.New(rand.NewPCG(w.Seed, 0xfeed)), mirror: map[string]Entry{}}
}

// checkFeed requires that the mirror from the change feed equals the bucket.
func (w *world) checkFeed() {
	if w.feed == nil {
		return
	}
	w.await("the bucket can be listed", idleMax, func() error {
		listed, err := w.listKeys()
		if err == nil {
			w.feed.compare(w.ctx, listed)
		}
		return err
	})
}

const (
	bulkBucket = "bulk"
	// bulkBytes is small enough that chance gives no node much more than its share, as in a real cluster.
	bulkBytes = 160 << 10
)

// fillCluster stores zeros, which cost a simulated disk no memory. A node's disks get their slots by chance, so it
// ends early if one is a tenth fuller than intended.
func (w *world) fillCluster() {
	w.createForZeros(bulkBucket, "copies=2")
	zeros := make([]byte, bulkBytes)
	wanted := w.shape.nodes * w.shape.disks * diskBytes / 100 * w.shape.filled / (2 * bulkBytes)
	for ; w.bulkObjects < wanted && w.fullestPercent() < w.shape.filled+10; w.bulkObjects++ {
		w.await("the cluster takes its data", formMax, func() error {
			_, err := w.send(&call{method: http.MethodPut, path: fmt.Sprint("/", bulkBucket, "/", w.bulkObjects), body: zeros})
			return err
		})
	}
	w.wait(12 * time.Second) // no real disk is half full of the writes of its last seconds
}

func (w *world) fullestPercent() (percent int) {
	for _, s := range w.targets() {
		for _, b := range s.bays {
			usage, err := b.Content().Usage(b.Dir())
			must(err)
			percent = max(percent, int(100-100*usage.Free/usage.Total))
		}
	}
	return percent
}

// outOfRoom reports whether the cluster is full, or half full and lacks several disks. The others can take the data of only one.
func (w *world) outOfRoom() bool {
	missing := 0
	for _, s := range w.targets() {
		for _, b := range s.bays {
			if b.away || b.drained {
				missing++
			}
		}
	}
	return w.full || w.shape.filled > 0 && missing > 1
}

// checkBulk requires that those objects still exist. The deep audit reads them.
func (w *world) checkBulk() {
	for i := range w.bulkObjects {
		w.await("the bulk data is found", formMax, func() error {
			_, err := w.send(&call{method: http.MethodHead, path: fmt.Sprint("/", bulkBucket, "/", i)})
			return err
		})
	}
}
