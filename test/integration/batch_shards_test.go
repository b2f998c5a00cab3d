package integration

import (
	"bytes"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testsize"
)

// tableFiles returns the stored tables of members.
func (f *fleet) tableFiles() (all []string) {
	for _, n := range f.nodes {
		files, _ := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "members", "*"))
		all = append(all, files...)
	}
	return all
}

func (f *fleet) awaitTables(count int) {
	f.t.Helper()
	eventually(f.t, hangMax, "each replica of a shard has its table, and there are no others", func() error {
		if files := f.tableFiles(); len(files) != count {
			return fmt.Errorf("got %d tables, want %d", len(files), count)
		}
		return nil
	})
}

func TestStoredTablesOfMembers(t *testing.T) {
	t.Parallel() // it mostly waits
	f := startFleet(t, 3)
	f.set(map[string]string{"cluster.lease": testLease, "ec.set_size": "16MiB"})
	cache := newCacheRig(t, f)
	root := newRaw(f.nodes[0])

	var requests atomic.Int64 // for the shard in the backend
	backend, err := url.Parse(cache.source.URL)
	importOK(t, err)
	forward := httputil.NewSingleHostReverseProxy(backend)
	counter := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if strings.HasSuffix(r.URL.Path, ".tar") {
			requests.Add(1)
		}
		forward.ServeHTTP(w, r)
	}))
	defer counter.Close()
	cache.addRemote("counted", counter.URL, cache.source.AccessKey, cache.source.SecretKey)

	var members []value
	for i := range 500 {
		members = append(members, value{key: fmt.Sprintf("sample-%d", i), size: 5000})
	}
	var shard bytes.Buffer
	importOK(t, writeShard(&shard, members))
	testsize.Random(t).Shuffle(len(members), func(i, j int) { members[i], members[j] = members[j], members[i] })
	samples := func(count int, buckets ...string) (items []batchItem) {
		for _, m := range members[:count] {
			for _, bucket := range buckets {
				items = append(items, batchItem{client.BatchEntry{Bucket: bucket, Key: "s.tar", Member: m.key}, m.bytes()})
			}
		}
		return items
	}
	buckets := []string{"plain", "encrypted", "versioned", "coded", "fetched"}
	for _, bucket := range buckets {
		root.want(t, 201, bucket, `POST /v1/buckets {"name":"@","policy":"copies=2"}`)
		switch bucket {
		case "encrypted", "fetched":
			root.want(t, 200, bucket, "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
				"<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
		case "versioned":
			root.want(t, 200, bucket, "PUT /@?versioning <VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
		}
		if bucket != "fetched" {
			root.put(t, bucket, "s.tar", shard.Bytes())
		}
	}
	importPut(t, cache.source.Client, "source", "data/s.tar", shard.String(), minio.PutObjectOptions{DisableMultipart: true})
	eventually(t, hangMax, "the backend is set", func() error {
		_, err := cache.try("", "bucket", "props", "fetched", "backend=counted/source/data", "backend_max_age=0s")
		return err
	})
	scans := func() float64 { return sumSeries(f.nodes, "ais_member_tables_total", "missed") }

	f.run(t, "the first read stores them", func(t *testing.T) {
		before := root.want(t, 200, "versioned", "GET /@?versions")
		wantBatch(t, root, samples(1, buckets...), nil)
		f.awaitTables(2 * len(buckets))
		if after := root.want(t, 200, "versioned", "GET /@?versions"); !bytes.Equal(before.body, after.body) {
			t.Errorf("the listing has changed from %s to %s", before.body, after.body)
		}
		sealed := 0
		for _, file := range f.tableFiles() {
			record, err := os.ReadFile(file)
			importOK(t, err)
			_, rest, _ := bytes.Cut(record, []byte("s.tar"))
			if !bytes.HasPrefix(rest, make([]byte, 4)) { // the number of the key
				sealed++
			}
		}
		if sealed != 4 {
			t.Errorf("%d tables are encrypted, want those of two buckets", sealed)
		}
	})

	f.run(t, "a batch asks the backend once", func(t *testing.T) {
		eventually(t, hangMax, "the copy is stored", func() error {
			if !strings.Contains(cache.ais("ls", "--cached", "fetched"), "s.tar") {
				return fmt.Errorf("it is not listed")
			}
			return nil
		})
		for _, n := range f.nodes {
			requests.Store(0)
			wantBatch(t, newRaw(n), samples(500, "fetched"), nil)
			if requests.Load() != 1 {
				t.Errorf("500 members through %s made %d requests to the backend", n.address(), requests.Load())
			}
		}
	})

	f.run(t, "they outlast erasure coding, a rebalance and a restart", func(t *testing.T) {
		root.want(t, 200, "coded", `PATCH /v1/buckets/@ {"policy":"ec=2+1"}`)
		f.awaitJob(f.nodes[0], f.startJob(f.nodes[0], client.XactionStart{Kind: "ec", Bucket: "coded"}).ID, "is done", completed)
		if len(f.shardFiles("*.shard")) == 0 {
			t.Fatal("nothing was erasure-coded")
		}
		f.add()
		f.awaitSettled(agreeMax)
		f.awaitTables(2 * len(buckets))
		f.stopAll()
		f.begin(f.nodes...)
		f.awaitSettled(agreeMax)
		for _, n := range f.nodes {
			wantBatch(t, newRaw(n), samples(20, buckets...), nil)
		}
		if got := scans(); got > 0 {
			t.Errorf("%v shards were scanned again", got)
		}
	})

	f.run(t, "they go with their shards", func(t *testing.T) {
		slices.Reverse(members)
		shard.Reset()
		importOK(t, writeShard(&shard, members))
		root.put(t, "plain", "s.tar", shard.Bytes())
		wantBatch(t, root, samples(20, "plain"), nil)
		root.put(t, "encrypted", "s.tar", []byte("no shard"))
		root.want(t, 204, "coded", "DELETE /@/s.tar")
		root.want(t, 204, "versioned", "DELETE /@/s.tar")
		cache.ais("start", "evict", "fetched", "--progress")
		f.awaitTables(4) // of the new shard, and of the version under the delete marker
	})
}
