package integration

import (
	"context"
	"fmt"
	"sync"
	"testing"
	"time"

	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/test/testsize"
)

// TestKill kills the node under load with SIGKILL again and again. After each start every key must
// hold its last acknowledged write, or one that was cut off since, whole; what was seen then stays.
//
// AIS_SEED repeats the choices of a run; the moments of the kills are the machine's own.
func TestKill(t *testing.T) {
	aloneIfFull(t)
	killUnderLoad(t)
}

func killUnderLoad(t testing.TB) {
	kills, keys := sized(5, 40), 30
	if long() {
		kills, keys = 100, 400
	}
	random := testsize.Random(t)

	n := startNode(t)
	c := newRaw(n)
	c.makeBucket(t, "kill")
	var workers []*worker
	for i := range 8 {
		workers = append(workers, newWorker(c, "kill", i, keys, random.Uint64()))
	}
	began, inTime, killed := time.Now(), int64(0), 0
	for killed < kills {
		if killed == 19 {
			recordSince(t, "20th-life-s", began)
		}
		life := time.Duration(50+random.IntN(600)) * time.Millisecond
		gentle := killed%10 == 1 // SIGTERM at times: what it drains must be there as well
		killed++
		inTime += stormUntil(t, n, workers, life, 10*int64(killed), gentle)
		n.start()
		if err := verifyAll(t.Context(), c, workers); err != nil {
			t.Fatalf("after end %d (gentle: %v) of a life of %v: %v", killed, gentle, life, err)
		}
	}
	t.Logf("%d ends in %v, %d acknowledged requests", killed, time.Since(began).Round(time.Second), requestsDone(workers))
	record(t, "requests/life", float64(inTime)/float64(killed))
}

func requestsDone(workers []*worker) (total int64) {
	for _, w := range workers {
		total += w.done.Load()
	}
	return total
}

// stormUntil lets the workers work for life, and longer until requestsDone reaches least, then ends the node under
// them. It returns how many requests were acknowledged within life.
func stormUntil(t testing.TB, n *node, workers []*worker, life time.Duration, least int64, gentle bool) int64 {
	t.Helper()
	ctx, cancel := context.WithCancel(t.Context())
	defer cancel()
	earlier := requestsDone(workers)
	var wg sync.WaitGroup
	for _, w := range workers {
		wg.Go(func() {
			if err := w.run(ctx); err != nil {
				t.Error(err)
			}
		})
	}
	if err := flow.Sleep(ctx, life); err != nil {
		t.Fatal(err)
	}
	inTime := requestsDone(workers) - earlier
	eventually(t, hangMax, "enough requests are acknowledged", func() error {
		if done := requestsDone(workers); done < least && !t.Failed() {
			return fmt.Errorf("%d of %d are", done, least)
		}
		return nil
	})
	if gentle {
		n.stop()
	} else {
		n.kill()
	}
	cancel()
	wg.Wait()
	if t.Failed() {
		t.FailNow()
	}
	return inTime
}

// verifyAll holds every key, the listing and the model to each other.
func verifyAll(ctx context.Context, c *raw, workers []*worker) error {
	list, err := c.tryList(ctx, "kill", true, 1000)
	if err != nil {
		return err
	}
	inList := map[string]int64{}
	for _, e := range list {
		inList[e.Key] = e.Size
	}
	if len(inList) != len(list) {
		return fmt.Errorf("the listing has %d names, %d different ones", len(list), len(inList))
	}
	errs := make(chan error, len(workers))
	for _, w := range workers {
		go func() { errs <- w.verify(ctx, inList) }()
	}
	for range workers {
		if e := <-errs; e != nil {
			err = e
		}
	}
	if err == nil {
		_, err = openUploads(ctx, c, "kill") // that it can be listed; cut-off uploads stay open
	}
	return err
}
