package integration

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"strings"
	"sync"
	"testing"

	"github.com/minio/minio-go/v7"

	api "github.com/ais/ais/api/client"
)

// verifyUsageAndTags checks the counters and the tag index that an upgraded cluster derives from the data of a release.
func (d *releaseData) verifyUsageAndTags() {
	ctx, versions := d.t.Context(), importClient(d.t, d.fleet.nodes[0].address(), rootKey, rootSecret)
	eventually(d.t, compatWait, "usage and tag search agree with the listings", func() error {
		var buckets api.BucketPage
		if err := d.client.rest(ctx, http.MethodGet, "/v1/buckets", nil, &buckets); err != nil {
			return err
		}
		for _, b := range buckets.Buckets {
			if b.Backend != "" { // its listing is that of the backend
				continue
			}
			if d.load != nil && b.Name == d.load.bucket { // it changes between two requests
				continue
			}
			listed, err := d.client.tryList(ctx, b.Name, true, 1000)
			if err != nil {
				return err
			}
			want := d.usage[b.Name]
			want.Bucket, want.Objects = b.Name, int64(len(listed))
			for o := range versions.ListObjectsIter(ctx, b.Name, minio.ListObjectsOptions{Recursive: true, WithVersions: true}) {
				switch {
				case o.Err != nil:
					return o.Err
				case o.IsDeleteMarker:
					want.DeleteMarkers++
				default:
					want.Versions, want.Bytes = want.Versions+1, want.Bytes+o.Size
				}
			}
			if want.UploadBytes, err = uploadBytes(ctx, minio.Core{Client: versions}, b.Name); err != nil {
				return err
			}
			if b.Usage == nil || *b.Usage != want {
				return fmt.Errorf("bucket %s: usage %+v, want %+v", b.Name, b.Usage, want)
			}
		}
		var found api.ObjectPage
		if err := d.client.rest(ctx, http.MethodGet, "/v1/buckets/objects/objects?tag=team%3Dstorage", nil, &found); err != nil {
			return err
		}
		if len(found.Objects) != 1 {
			return fmt.Errorf("a tag search finds %+v, want one object", found.Objects)
		}
		return nil
	})
}

// uploadBytes returns the size of the parts of a bucket's open uploads.
func uploadBytes(ctx context.Context, c minio.Core, bucket string) (sum int64, err error) {
	for u := range c.ListIncompleteUploads(ctx, bucket, "", true) {
		page, err := c.ListObjectParts(ctx, bucket, u.Key, u.UploadID, 0, 1000)
		if err = cmp.Or(u.Err, err); err != nil {
			return 0, err
		}
		for _, part := range page.ObjectParts {
			sum += part.Size
		}
	}
	return sum, nil
}

// verifyFeeds checks that the feed of each bucket reports the objects of a release.
func (d *releaseData) verifyFeeds() {
	var buckets api.BucketPage
	importOK(d.t, json.Unmarshal(d.client.want(d.t, 200, "", "GET /v1/buckets").body, &buckets))
	for _, b := range buckets.Buckets {
		if b.Backend != "" { // it can have no feed
			continue
		}
		f := followFeed(d.t, d.client, b.Name)
		f.wantEqualToListing()
	}
}

// verifyIndexesConverted checks that no node has rebuilt an index, and that each has converted one of an older format.
func (d *releaseData) verifyIndexesConverted() {
	for _, n := range d.fleet.nodes {
		if strings.Contains(n.logText(), "upgrading the index") != d.oldIndex || strings.Contains(n.metrics(), `kind="rebuilt"`) {
			d.t.Errorf("the node at %s has not kept its index; a conversion in place was due: %t", n.address(), d.oldIndex)
		}
	}
}

// BenchmarkPutCPU compares the CPU time per 4 KiB PUT with that of the last release, or another baseProgram. The
// bucket has no quota and the objects have no tags. Each iteration loads one node of each build, in alternating order.
func BenchmarkPutCPU(b *testing.B) {
	const clients, each, ratioMax = 16, 400, 1.05
	base := baseProgram(b, previousRelease(b))
	var nodes []*node
	for _, bin := range []string{base, program} {
		f := &fleet{t: b, whole: b, ids: map[*node]string{}}
		n := f.layOut()
		n.bin = bin
		n.start()
		newRaw(n).makeBucket(b, "plain")
		nodes = append(nodes, n)
	}
	var seconds [2]float64
	body, rounds := make([]byte, 4<<10), 0
	for ; b.Loop(); rounds++ {
		for _, i := range []int{rounds % 2, 1 - rounds%2} {
			var writers sync.WaitGroup
			for client := range clients {
				writers.Go(func() {
					c := newRaw(nodes[i])
					for k := range each {
						r, err := c.do(b.Context(), call{method: http.MethodPut, path: fmt.Sprintf("/plain/%d-%d-%d", k, client, rounds), body: body})
						if err != nil || r.status != http.StatusOK {
							b.Errorf("PUT: %v, %v", r, err)
							return
						}
					}
				})
			}
			writers.Wait()
		}
		if rounds == 0 { // start-up and warm-up do not count
			seconds = [2]float64{cpuSeconds(b, nodes[0]), cpuSeconds(b, nodes[1])}
		}
	}
	if rounds < 2 {
		b.Fatal("run it with -benchtime 30x")
	}
	puts := float64((rounds - 1) * clients * each)
	before, now := cpuSeconds(b, nodes[0])-seconds[0], cpuSeconds(b, nodes[1])-seconds[1]
	b.ReportMetric(1e6*before/puts, "base-µs/PUT")
	b.ReportMetric(1e6*now/puts, "µs/PUT")
	if b.ReportMetric(now/before, "ratio"); now/before > ratioMax {
		b.Errorf("a PUT takes %.3f times the CPU time of %s, want at most %.2f", now/before, base, ratioMax)
	}
}
