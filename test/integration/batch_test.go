package integration

import (
	"archive/tar"
	"bytes"
	"compress/gzip"
	"fmt"
	"io"
	"net/url"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

// batchItem is an entry with the content that it must return.
type batchItem struct {
	client.BatchEntry
	want []byte // nil for a missing one
}

func batchClient(t testing.TB, as *raw) *client.Client {
	c, err := client.New(client.Options{Endpoint: as.url, AccessKey: as.key, Secret: as.secret})
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(c.Close)
	return c
}

// readBatch checks every file of a batch. It calls during, if that is set, before each.
func readBatch(t testing.TB, as *raw, items []batchItem, during func(entry int)) error {
	t.Helper()
	var request client.BatchRequest
	for _, it := range items {
		request.Entries, request.AllowMissing = append(request.Entries, it.BatchEntry), request.AllowMissing || it.want == nil
	}
	r, err := client.Batch(t.Context(), batchClient(t, as), request)
	if err != nil {
		return err
	}
	defer func() { _ = r.Close() }()
	for i, it := range items {
		if during != nil {
			during(i)
		}
		f, err := r.Next()
		if err != nil {
			return err
		}
		got, err := io.ReadAll(r)
		if err != nil {
			return err
		}
		if !bytes.Equal(got, it.want) || f.Missing != (it.want == nil) {
			t.Fatalf("entry %d, %+v: got %+v, or other content", i, it.BatchEntry, f)
		}
	}
	if _, err := r.Next(); err != io.EOF {
		return fmt.Errorf("after the last entry: %w", err)
	}
	return nil
}

func wantBatch(t testing.TB, as *raw, items []batchItem, during func(entry int)) {
	t.Helper()
	if err := readBatch(t, as, items, during); err != nil {
		t.Fatalf("a batch through %s: %v", as.url, err)
	}
}

func writeShard(w io.Writer, members []value) error {
	archive := tar.NewWriter(w)
	for _, m := range members {
		if err := archive.WriteHeader(&tar.Header{Name: m.key, Size: m.size}); err != nil {
			return err
		}
		if _, err := io.Copy(archive, m.reader()); err != nil {
			return err
		}
	}
	return archive.Close()
}

// storeSamples stores objects of many sizes and two shards, and returns entries for them.
func storeSamples(t testing.TB, c *raw, bucket string) (items []batchItem) {
	values := []value{{key: "empty"}, {key: "größe 1", size: 200_000}, {key: "large", size: 3<<20 + 1}}
	for i := range 30 {
		values = append(values, value{key: fmt.Sprint("small/", i), size: int64(i * 1500)})
	}
	for _, v := range values {
		c.putValue(t, bucket, v)
		items = append(items, batchItem{client.BatchEntry{Bucket: bucket, Key: v.key}, v.bytes()})
	}
	var plain, compressed bytes.Buffer
	z := gzip.NewWriter(&compressed)
	if err := writeShard(io.MultiWriter(&plain, z), values[:6]); err != nil || z.Close() != nil {
		t.Fatal(err)
	}
	for key, shard := range map[string][]byte{"s.tar": plain.Bytes(), "s.tgz": compressed.Bytes()} {
		c.put(t, bucket, key, shard)
		for _, v := range values[:6] {
			items = append(items, batchItem{client.BatchEntry{Bucket: bucket, Key: key, Member: v.key}, v.bytes()})
		}
		items = append(items, batchItem{client.BatchEntry{Bucket: bucket, Key: key, Member: "large", Offset: 3_000_000, Length: 99}, values[2].bytes()[3_000_000:][:99]},
			batchItem{BatchEntry: client.BatchEntry{Bucket: bucket, Key: key, Member: "absent"}})
	}
	return append(items, batchItem{client.BatchEntry{Bucket: bucket, Key: "large", Offset: 5}, values[2].bytes()[5:]},
		batchItem{BatchEntry: client.BatchEntry{Bucket: bucket, Key: "absent"}})
}

// wantMembers reads the members among the items with single GETs, which a node that lacks the shard forwards.
func wantMembers(t testing.TB, c *raw, items []batchItem) {
	t.Helper()
	for _, it := range items {
		if it.Member == "" || it.Offset > 0 || it.want == nil {
			continue
		}
		path := "GET /v1/objects/@/" + it.Key
		if got := c.want(t, 200, it.Bucket, path+"?member="+url.QueryEscape(it.Member)); !bytes.Equal(got.body, it.want) {
			t.Fatalf("%+v: got other content, of %d bytes", it.BatchEntry, len(got.body))
		}
		if got := c.want(t, 200, it.Bucket, path+"?members=true"); !strings.Contains(string(got.body), fmt.Sprintf(`{"name":%q,"size":%d}`, it.Member, len(it.want))) {
			t.Fatalf("%+v: got the list %s", it.BatchEntry, got.body)
		}
	}
}

func TestBatch(t *testing.T) {
	t.Parallel() // it mostly waits
	f := startFleet(t, 3)
	f.set(map[string]string{"cluster.lease": testLease, "ec.set_size": "16MiB"})
	targets, gateway := slices.Clone(f.nodes), f.add("--roles", "proxy")
	f.awaitSettled(agreeMax)
	root := newRaw(gateway)
	datasets := map[string][]batchItem{}
	for _, bucket := range []string{"plain", "encrypted", "versioned", "coded"} {
		root.want(t, 201, bucket, `POST /v1/buckets {"name":"@","policy":"copies=2"}`)
		switch bucket {
		case "encrypted":
			root.want(t, 200, bucket, "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
				"<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
		case "versioned":
			root.want(t, 200, bucket, "PUT /@?versioning <VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>")
			root.put(t, bucket, "small/1", []byte("an older version"))
			root.put(t, bucket, "absent", []byte("under a delete marker"))
			root.want(t, 204, bucket, "DELETE /@/absent")
		}
		datasets[bucket] = storeSamples(t, root, bucket)
	}
	root.want(t, 200, "coded", `PATCH /v1/buckets/@ {"policy":"ec=2+1"}`)
	if x := f.awaitJob(gateway, f.startJob(gateway, client.XactionStart{Kind: "ec", Bucket: "coded"}).ID, "is done", completed); len(shardsOf(t, targets[0])) == 0 {
		t.Fatalf("nothing was erasure-coded: %+v", x)
	}
	all := slices.Concat(datasets["plain"], datasets["encrypted"], datasets["versioned"], datasets["coded"])

	f.run(t, "every kind of bucket", func(t *testing.T) {
		for _, n := range []*node{gateway, targets[0]} {
			wantBatch(t, newRaw(n), all, nil)
		}
		if grouped := sumSeries([]*node{gateway}, "ais_batch_entries_total", "grouped"); grouped < float64(len(all)/2) {
			t.Errorf("only %v of %d entries were read in groups", grouped, len(all))
		}
		wantMembers(t, root, all)
	})

	f.run(t, "a restricted user", func(t *testing.T) {
		user := newPerson(t, root, gateway, "reader", "").raw
		root.want(t, 204, "plain", `PUT /@?policy {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::@/small/*"},`+
			bucketRule("Deny", `"s3:GetObject"`, `"StringEquals":{"s3:ExistingObjectTag/class":"secret"}`)+`]}`)
		root.want(t, 200, "plain", "PUT /@/small/secret text", "X-Amz-Tagging", "class=secret")
		small := datasets["plain"][3:33]
		wantBatch(t, user, small, nil)
		for _, key := range []string{"large", "small/secret", "small/absent"} {
			err := readBatch(t, user, append(slices.Clone(small), batchItem{BatchEntry: client.BatchEntry{Bucket: "plain", Key: key}}), nil)
			if !ais.IsKind(err, ais.Denied) {
				t.Errorf("%s: got %v, want a denial", key, err)
			}
		}
		user.want(t, 403, "plain", "GET /v1/objects/@/s.tar?member=empty")
	})

	f.run(t, "cold objects and shards", func(t *testing.T) {
		r := newCacheRig(t, f)
		source := &raw{url: r.source.URL, key: r.source.AccessKey, secret: r.source.SecretKey, region: region, now: root.now, client: r.http}
		items := storeSamples(t, source, "source/data")
		for i := range items {
			items[i].Bucket = "cached"
		}
		huge := r.seed("huge", 9<<20) // its fill is abandoned if nobody reads
		wantBatch(t, root, append(items, batchItem{client.BatchEntry{Bucket: "cached", Key: "huge"}, huge}), nil)
		wantBatch(t, newRaw(targets[0]), items, nil)

		files := []value{{key: "first", size: 6 << 20}, {key: "last", size: 100}}
		var shard bytes.Buffer
		if err := writeShard(&shard, files); err != nil {
			t.Fatal(err)
		}
		source.put(t, "source/data", "cold.tar", shard.Bytes())
		wantMembers(t, root, []batchItem{{client.BatchEntry{Bucket: "cached", Key: "cold.tar", Member: "last"}, files[1].bytes()}})
	})

	f.run(t, "a late failure", func(t *testing.T) {
		items := append(slices.Clone(datasets["plain"][:3]), batchItem{client.BatchEntry{Bucket: "plain", Key: "absent"}, []byte{}})
		read := 0
		if err := readBatch(t, root, items, func(i int) { read = i }); !ais.IsKind(err, ais.NotFound) || read != 3 {
			t.Errorf("got %v at entry %d, want NotFound at entry 3", err, read)
		}
	})

	long := slices.Repeat(slices.Concat(datasets["plain"], datasets["encrypted"]), 4) // much more than any buffer holds
	f.run(t, "a node joins", func(t *testing.T) {
		wantBatch(t, root, long, func(i int) {
			if i == 1 {
				f.add()
			}
		})
		f.awaitSettled(agreeMax)
	})

	f.run(t, "a node dies", func(t *testing.T) {
		wantBatch(t, root, slices.Concat(long, datasets["coded"]), func(i int) {
			if i == 1 {
				targets[1].kill()
			}
		})
	})

	f.run(t, "the serving node dies", func(t *testing.T) {
		if err := readBatch(t, root, long, func(int) { gateway.kill() }); !ais.IsKind(err, ais.Unavailable) {
			t.Errorf("got %v, want a broken stream", err)
		}
	})
}
