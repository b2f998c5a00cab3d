package integration

import (
	"bytes"
	"fmt"
	"net/http"
	"path/filepath"
	"testing"

	api "github.com/ais/ais/api/client"
)

// TestCompressedBuckets repeats the tests of the clients, and then follows compressed data through a cluster's life.
func TestCompressedBuckets(t *testing.T) {
	t.Parallel()
	for _, policy := range []string{"copies=2", "ec=2+1"} {
		t.Run(policy, func(t *testing.T) {
			t.Parallel()
			f := startFleet(t, 3)
			f.set(map[string]string{"bucket.compression": "zstd", "bucket.policy": policy})
			f.awaitSettled(agreeMax)
			t.Run("features", func(t *testing.T) { features(t, f.nodes[0], f.nodes[1]) })
			t.Run("clients", func(t *testing.T) {
				v := value{key: "big", number: sparse, size: sized[int64](9, 200) << 20}
				big := filepath.Join(t.TempDir(), "big")
				writeFile(t, big, v.reader())
				carryTreeAndFile(t, f.nodes[2], sized(40, 1000), big, v, sized([]string{"aws", "s3cmd", "aws-sdk-tls"}, nil)...)
			})
			followCompressedData(t, f, policy)
		})
	}
}

func followCompressedData(t *testing.T, f *fleet, policy string) {
	const bucket = "logs"
	c := newRaw(f.nodes[0])
	c.makeBucket(t, bucket)
	values := []value{{key: "in/parts", number: sparse, size: 17 << 20}, {key: "random", size: 5 << 20}}
	for i, size := range []int64{4096, 100_000, 300_000, 5<<20 + 3, 5 << 20, 5<<20 - 3} {
		values = append(values, value{key: fmt.Sprint("in/", i), number: sparse, size: size})
	}
	f.putInParts(t, bucket, values[0], nil)
	var compressible int64
	for i, v := range values {
		if i > 0 {
			newRaw(f.nodes[i%3]).putValue(t, bucket, v)
		}
		if v.number == sparse {
			compressible += v.size
		}
	}
	check := func(t testing.TB, nodes ...*node) {
		t.Helper()
		for _, n := range nodes {
			readValues(t, n, bucket, values)
			const from, size = 2<<20 - 1000, 4096
			r := newRaw(n).must(t, call{method: "GET", path: "/" + bucket + "/in/parts", header: http.Header{"Range": {fmt.Sprintf("bytes=%d-%d", from, from+size-1)}}})
			if !bytes.Equal(r.body, values[0].bytes()[from:][:size]) {
				t.Error("a range has other bytes")
			}
		}
		var usage api.Usage
		var sizes api.FolderSizes
		eventually(t, jobWait, "the usage and the folder's size show what is saved", func() error {
			if err := c.rest(t.Context(), "GET", "/v1/buckets/"+bucket+"/usage", nil, &usage); err != nil {
				return err
			}
			if err := c.rest(t.Context(), "GET", "/v1/buckets/"+bucket+"/sizes", nil, &sizes); err != nil {
				return err
			}
			if usage.Bytes != compressible+5<<20 || usage.SavedBytes < compressible*99/100 || usage.SavedBytes > compressible || sizes.SavedBytes != usage.SavedBytes {
				return fmt.Errorf("got %+v and %+v, want nearly %d bytes saved", usage, sizes, compressible)
			}
			return nil
		})
	}
	f.step(t, "it takes little space", func(t testing.TB) {
		check(t, f.nodes...)
		wantCLI(t, f.nodes[0], "SAVED", "du", bucket)
		wantCLI(t, f.nodes[0], "SAVED", "du", bucket+"/in/")
		if policy == "copies=2" {
			return
		}
		if sumSeries(f.nodes, "ais_coded_sets_striped_total") == 0 {
			t.Error("the random object was not coded on arrival")
		}
		before := f.shardBytes()
		x := f.awaitJob(f.nodes[0], f.startJob(f.nodes[0], api.XactionStart{Kind: "ec", Bucket: bucket}).ID, "is done", completed)
		if added := f.shardBytes() - before; x.Objects == 0 || added > compressible/10 {
			t.Errorf("coding %d records has added %d bytes of shards", x.Objects, added)
		}
		check(t, f.nodes...)
	})
	f.step(t, "it moves to a new node, and is read while another is away", func(t testing.TB) {
		check(t, f.add())
		f.awaitSettled(jobWait)
		f.proven(jobWait, f.nodes[0])
		f.nodes[1].kill()
		for _, v := range values {
			awaitValue(t, c, bucket, v)
		}
		check(t, f.nodes[3])
	})
	f.step(t, "it comes out of the disks without a server", func(t testing.TB) {
		f.killAll()
		to := t.TempDir()
		args := []string{"extract", "--bucket", bucket, "--to", to}
		for _, n := range f.nodes {
			args = append(args, filepath.Join(n.dir, "data"))
		}
		if said, status := runOffline(t, program, []string{"AIS_CLUSTER_SECRET=" + clusterSecret}, args...); status != 0 {
			t.Fatalf("status %d: %s", status, said)
		}
		for _, v := range values {
			if err := checkFile(filepath.Join(to, bucket, v.key), v); err != nil {
				t.Error(err)
			}
		}
	})
}
