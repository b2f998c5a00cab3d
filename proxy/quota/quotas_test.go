package quota

import (
	"context"
	"fmt"
	"io"
	"strings"
	"sync"
	"testing"
	"testing/synctest"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/target/localstore"
)

// fakeCluster is one bucket, and the target of every node.
type fakeCluster struct {
	localstore.Target
	bucket *ais.Bucket

	mu           sync.Mutex
	sizes        map[string]int64
	parts        map[int]int64
	unreachable  bool
	measurements int
}

func newCluster(bytes, objects int) *fakeCluster {
	return &fakeCluster{sizes: map[string]int64{}, parts: map[int]int64{}, bucket: &ais.Bucket{ID: 1, Name: "b",
		Properties: map[string]string{ais.PropertyQuotaBytes: fmt.Sprint(bytes), ais.PropertyQuotaObjects: fmt.Sprint(objects)}}}
}

func (c *fakeCluster) node(targets int) localstore.Target {
	return (&Quotas{Measure: c.measure, View: control.NewView, Targets: func() int { return targets }}).Enforce(c)
}

func (c *fakeCluster) measure(context.Context, []*ais.Bucket) (ais.BucketUsage, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if c.measurements++; c.unreachable {
		return ais.BucketUsage{Approximate: true, Incomplete: true}, nil
	}
	var u ais.BucketUsage
	for _, size := range c.sizes {
		u.Add(ais.Usage{Objects: 1, Bytes: size})
	}
	for _, size := range c.parts {
		u.UploadBytes += size
	}
	return u, nil
}

func (c *fakeCluster) Put(_ context.Context, r *ais.PutRequest) (*ais.Object, error) {
	n, err := io.Copy(io.Discard, r.Body)
	if err != nil {
		return nil, err
	}
	c.mu.Lock()
	defer c.mu.Unlock()
	c.sizes[r.Name] = n
	return &ais.Object{}, nil
}

func (c *fakeCluster) Stat(_ context.Context, _ *ais.Bucket, key string, _ *ais.VersionID) (*ais.Object, error) {
	c.mu.Lock()
	defer c.mu.Unlock()
	if size, ok := c.sizes[key]; ok {
		return &ais.Object{Size: size}, nil
	}
	return nil, ais.Errorf(ais.NotFound, "no such object")
}

func (c *fakeCluster) CreateUpload(context.Context, *ais.Bucket, string, ais.Attributes) (*ais.Upload, error) {
	return &ais.Upload{}, nil
}

func (c *fakeCluster) PutPart(_ context.Context, r *ais.PartRequest) (ais.PartInfo, error) {
	c.parts[r.Number] = r.Size
	return ais.PartInfo{}, nil
}

func (c *fakeCluster) ListParts(_ context.Context, _ *ais.Bucket, _ string, _ ais.WriteID, after, _ int) (*ais.PartPage, error) {
	if size, ok := c.parts[after+1]; ok {
		return &ais.PartPage{Parts: []ais.PartInfo{{Number: after + 1, Size: size}}}, nil
	}
	return &ais.PartPage{}, nil
}

func (c *fakeCluster) Complete(context.Context, *ais.CompleteRequest) (*ais.Object, error) {
	return &ais.Object{}, nil
}

func (c *fakeCluster) put(t *testing.T, node localstore.Target, key string, size int) error {
	_, err := node.Put(t.Context(), &ais.PutRequest{Bucket: c.bucket, Name: key, Size: int64(size), Body: strings.NewReader(strings.Repeat("x", size))})
	return err
}

func expect(t *testing.T, what string, err error, passes bool) {
	t.Helper()
	if refused := ais.IsKind(err, ais.Exhausted) && ais.NounOf(err) == ais.NounQuota; passes && err != nil || !passes && !refused {
		t.Errorf("%s: got %v, want it to pass: %v", what, err, passes)
	}
}

func TestQuotaIsExactForOneWriterAtATime(t *testing.T) {
	c := newCluster(100, 4)
	nodes := []localstore.Target{c.node(3), c.node(3), c.node(3)}
	for i, step := range []struct {
		key    string
		size   int
		passes bool
	}{{"a", 101, false}, {"a", 60, true}, {"b", 41, false}, {"b", 30, true}, {"a", 71, false}, {"a", 70, true},
		{"c", 1, false}, {"c", 0, true}, {"b", 5, true}, {"d", 1, true}, {"e", 1, false}, {"d", 2, true}} {
		expect(t, fmt.Sprintf("step %d", i), c.put(t, nodes[i%3], step.key, step.size), step.passes)
	}
	delete(c.sizes, "a")
	expect(t, "right after a delete", c.put(t, nodes[1], "e", 90), true)
	c.bucket.Versioning = ais.VersioningEnabled
	expect(t, "a new version frees no bytes", c.put(t, nodes[0], "e", 90), false)
	expect(t, "a new version is no new object", c.put(t, nodes[0], "e", 1), true)
}

func TestConcurrentWritesOfOneNodeFillTheQuotaExactly(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		c := newCluster(0, 20)
		node := c.node(1)
		var writers sync.WaitGroup
		for i := range 50 {
			writers.Go(func() { _ = c.put(t, node, fmt.Sprint(i), 1) }) // the count tells
		}
		if writers.Wait(); len(c.sizes) != 20 {
			t.Errorf("got %d objects, want 20", len(c.sizes))
		}
	})
}

func TestMeasurementsAreRareAndOvershootIsBounded(t *testing.T) {
	synctest.Test(t, func(t *testing.T) {
		const quota = 3200
		c := newCluster(0, quota)
		stale, busy := c.node(2), c.node(2)
		expect(t, "the first write", c.put(t, stale, "first", 0), true)
		for i := 0; c.put(t, busy, fmt.Sprint("busy", i), 0) == nil; i++ {
		}
		if len(c.sizes) != quota || c.measurements > quota/10 {
			t.Errorf("got %d objects after %d measurements, want %d after at most %d", len(c.sizes), c.measurements, quota, quota/10)
		}
		for i := 0; c.put(t, stale, fmt.Sprint("stale", i), 0) == nil; i++ {
		}
		if most := quota + quota/spendDivisor; len(c.sizes) > most {
			t.Errorf("got %d objects, want at most %d", len(c.sizes), most)
		}
		before := c.measurements
		<-time.After(time.Hour)
		c.bucket.Properties = nil
		if expect(t, "without a quota", c.put(t, busy, "free", 1), true); c.measurements != before {
			t.Errorf("%d measurements while idle and without a quota", c.measurements-before)
		}
	})
}

func TestUnreachableDataStaysCounted(t *testing.T) {
	c := newCluster(0, 1)
	node := c.node(1)
	expect(t, "the first object", c.put(t, node, "a", 1), true)
	expect(t, "the second", c.put(t, node, "b", 1), false)
	c.unreachable = true
	expect(t, "the second, while the first is unreachable", c.put(t, node, "b", 1), false)
}

func TestBodyOfUnknownSize(t *testing.T) {
	c := newCluster(100, 0)
	node := c.node(1)
	put := func(size int) (unread int, err error) {
		body := strings.NewReader(strings.Repeat("x", size))
		_, err = node.Put(t.Context(), &ais.PutRequest{Bucket: c.bucket, Name: fmt.Sprint(size), Size: -1, Body: body})
		return body.Len(), err
	}
	unread, err := put(2 * recheckBytes)
	if expect(t, "far too large", err, false); unread == 0 {
		t.Error("the whole body was read before it was refused")
	}
	_, err = put(101)
	expect(t, "one byte too large", err, false)
	_, err = put(100)
	expect(t, "a body that fits", err, true)
}

func TestMultipartUpload(t *testing.T) {
	c := newCluster(100, 1)
	node := c.node(1)
	part := func(number int, size int64) error {
		_, err := node.PutPart(t.Context(), &ais.PartRequest{Bucket: c.bucket, Name: "a", Number: number, Size: size})
		return err
	}
	create := func(key string) error {
		_, err := node.CreateUpload(t.Context(), c.bucket, key, ais.Attributes{})
		return err
	}
	complete := func() error {
		_, err := node.Complete(t.Context(), &ais.CompleteRequest{Bucket: c.bucket, Name: "a"})
		return err
	}
	expect(t, "create", create("a"), true)
	expect(t, "part 1", part(1, 60), true)
	expect(t, "a part 2 that is too large", part(2, 41), false)
	expect(t, "part 1 again", part(1, 100), true)
	expect(t, "create in a full bucket", create("b"), false)
	expect(t, "complete in a full bucket", complete(), true)
	c.sizes["other"] = 0
	expect(t, "complete as one object too many", complete(), false)
}
