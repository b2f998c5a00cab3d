package node

import (
	"context"
	"slices"
	"strings"
	"sync"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/xact"
)

const someTags = `<Tagging><TagSet><Tag><Key>k</Key><Value>v</Value></Tag></TagSet></Tagging>`

// jobsSpareLaterWrites holds back three jobs in each of a cached, an ordinary and a versioned bucket, and writes to their
// folders meanwhile. The homes of the keys have counted differently.
func jobsSpareLaterWrites(b *cachedBucket) {
	ctx, n := b.t.Context(), b.nodes[0]
	buckets := []string{b.name, "cutoff-plain", "cutoff-versioned"}
	folders := []string{"deleted/", "emptied/", "renamed/"}
	b.want(200, b.send(n, "PUT", "/cutoff-plain", nil))
	b.want(200, b.send(n, "PUT", "/cutoff-versioned", nil))
	b.want(200, b.send(n, "PUT", "/cutoff-versioned?versioning", []byte(`<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>`)))
	each := func(do func(bucket, folder string)) {
		for _, bucket := range buckets {
			for _, folder := range folders {
				do(bucket, folder)
			}
		}
	}
	each(func(bucket, folder string) {
		for _, key := range []string{"old", "overwritten", "tagged"} {
			b.want(200, b.send(n, "PUT", "/"+bucket+"/"+folder+key, []byte("draft")))
		}
	})
	for range 100 {
		b.want(200, b.send(n, "PUT", "/cutoff-plain/deleted/old", nil))
	}
	b.seed("deleted/read", 10)

	_, err := b.root.ChangeConfig(ctx, api.SettingsChange{"jobs.tasks": new("0")})
	mustSucceed(b.t, err)
	n.cluster("without worker slots", func(c *api.Cluster) bool {
		return !slices.ContainsFunc(c.Nodes, func(n api.Node) bool { return n.Runner != nil && n.Runner.Tasks > 0 })
	})
	var jobs []string
	started := func(x *api.Xaction, err error) {
		mustSucceed(b.t, err)
		jobs = append(jobs, x.ID)
	}
	for _, bucket := range buckets {
		started(b.root.StartBulk(ctx, bucket, api.Bulk{Action: "delete", Prefix: "deleted/"}))
		started(b.root.StartXaction(ctx, api.XactionStart{Kind: xact.DeletePrefix, Bucket: bucket, Parameters: map[string]string{"prefix": "emptied/"}}))
		started(b.root.StartBulk(ctx, bucket, api.Bulk{Action: "rename", Prefix: "renamed/", ToPrefix: "to/"}))
	}
	later := []string{"new-1", "new-2", "new-3", "overwritten"}
	each(func(bucket, folder string) {
		for _, key := range later {
			b.want(200, b.send(n, "PUT", "/"+bucket+"/"+folder+key, []byte("final")))
		}
		b.want(200, b.send(n, "PUT", "/"+bucket+"/"+folder+"tagged?tagging", []byte(someTags)))
	})
	b.want(200, b.s3("GET", "deleted/read", nil)) // its copy is newer than the jobs, and the later objects lose theirs
	b.job("evict", "prefix", "emptied/")
	_, err = b.root.ChangeConfig(ctx, api.SettingsChange{"jobs.tasks": nil})
	mustSucceed(b.t, err)
	for _, id := range jobs {
		var last *api.Xaction
		waiting, cancel := context.WithTimeout(ctx, time.Minute)
		x, err := b.root.WatchXaction(waiting, id, func(x *api.Xaction) { last = x })
		cancel()
		if err != nil || x.State != "completed" {
			b.t.Fatalf("got %v and the job %+v", err, last)
		}
	}

	var want []string
	for _, folder := range folders {
		for _, key := range later {
			want = append(want, folder+key)
		}
	}
	want = append(want, "to/old", "to/tagged")
	for _, bucket := range buckets {
		if got := n.names(bucket); !slices.Equal(got, want) {
			b.t.Errorf("%s: got %q, want %q", bucket, got, want)
		}
	}
}

// cacheChecksTagsUnderTheLock begins a second edit of the same tags while the first is on its way to the backend.
func cacheChecksTagsUnderTheLock(b *cachedBucket) {
	b.seed("key", 100)
	seen := b.want(200, b.s3("GET", "key?tagging", nil)).Header.Get("ETag")
	var second sync.WaitGroup
	var reply cacheReply
	b.set(func() {
		b.put = sync.OnceFunc(func() {
			second.Go(func() { reply = b.s3("DELETE", "key?tagging", nil, "If-Match", seen) })
			for range 20 { // it gets as far as it can
				b.far("HEAD", "key", nil)
			}
		})
	})
	b.want(200, b.s3("PUT", "key?tagging", []byte(someTags), "If-Match", seen))
	second.Wait()
	b.want(412, reply)
	if got := string(b.far("GET", "key?tagging", nil).body); !strings.Contains(got, "<Key>") {
		b.t.Errorf("the tags of the first edit are gone: %s", got)
	}
}
