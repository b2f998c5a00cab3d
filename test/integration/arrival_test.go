package integration

import (
	"fmt"
	"io"
	"net/http"
	"net/url"
	"path/filepath"
	"testing"

	api "github.com/ais/ais/api/client"
)

// putInParts uploads a value in parts of 8 MiB, each through another node.
func (f *fleet) putInParts(t testing.TB, bucket string, v value, header http.Header) {
	t.Helper()
	c, path, body, list := newRaw(f.nodes[0]), "/"+bucket+"/"+v.key, v.reader(), ""
	id := between(string(c.must(t, call{method: "POST", path: path, query: url.Values{"uploads": {""}}, header: header}).body), "<UploadId>", "</UploadId>")
	for number, left := 1, v.size; left > 0; number, left = number+1, left-8<<20 {
		r := newRaw(f.nodes[number%len(f.nodes)]).must(t, call{method: "PUT", path: path, stream: io.LimitReader(body, 8<<20), size: min(left, 8<<20),
			query: url.Values{"uploadId": {id}, "partNumber": {fmt.Sprint(number)}}})
		list += fmt.Sprintf("<Part><PartNumber>%d</PartNumber><ETag>%s</ETag></Part>", number, r.header.Get("ETag"))
	}
	c.must(t, call{method: "POST", path: path, query: url.Values{"uploadId": {id}}, body: []byte("<CompleteMultipartUpload>" + list + "</CompleteMultipartUpload>")})
}

func (f *fleet) shardFiles(pattern string) (all []string) {
	for _, n := range f.nodes {
		files, _ := filepath.Glob(filepath.Join(n.mountpath(), ".ais", "shards", pattern))
		all = append(all, files...)
	}
	return all
}

// putAround sends half of each value through the first node, calls between while their sets are open, and sends the rest.
func (f *fleet) putAround(t testing.TB, bucket string, values []value, between func()) (stored int) {
	t.Helper()
	rest, resume := io.Pipe()
	defer func() { _ = resume.Close() }()
	outcomes := make(chan bool, len(values))
	for _, v := range values {
		go func() {
			body := v.reader()
			r, err := newRaw(f.nodes[0]).do(t.Context(), call{method: "PUT", path: "/" + bucket + "/" + v.key, size: v.size,
				stream: io.MultiReader(io.LimitReader(body, v.size/2), rest, body)})
			outcomes <- err == nil && r.status == http.StatusOK
		}()
	}
	eventually(t, jobWait, "the sets are open", func() error {
		if got := len(f.shardFiles("*.tmp")); got != len(values)*len(f.nodes) {
			return fmt.Errorf("%d shards are being written", got)
		}
		return nil
	})
	between()
	_ = resume.Close()
	for range values {
		if <-outcomes {
			stored++
		}
	}
	return stored
}

func TestCodingOnArrival(t *testing.T) {
	t.Parallel()
	const bucket = "large"
	f := startFleet(t, 3)
	f.awaitSettled(agreeMax)
	c := newRaw(f.nodes[0])
	if err := c.rest(t.Context(), "POST", "/v1/buckets", api.BucketCreate{Name: bucket, Policy: "ec=2+1"}, nil); err != nil {
		t.Fatal(err)
	}
	some := func(prefix string) (l []value) {
		for i := range 4 {
			l = append(l, value{key: fmt.Sprint(prefix, i), size: 5<<20 + int64(i)})
		}
		return l
	}
	wantShards := func(t testing.TB, want int) {
		t.Helper()
		eventually(t, jobWait, "no other shards are left", func() error {
			if got := f.shardFiles("*"); len(got) != want {
				return fmt.Errorf("want %d shards, got %q", want, got)
			}
			return nil
		})
	}
	values, shards := some("whole"), 0

	f.step(t, "objects and parts go to their shards from the node that receives them", func(t testing.TB) {
		for _, v := range values {
			c.putValue(t, bucket, v)
		}
		values = append(values, value{key: "parts", size: 24 << 20}, value{key: "encrypted", size: 24 << 20})
		f.putInParts(t, bucket, values[4], nil)
		f.putInParts(t, bucket, values[5], http.Header{"X-Amz-Server-Side-Encryption": {"AES256"}})
		for i, want := range []float64{6, 2, 2} {
			if got := f.nodes[i].counter("ais_coded_sets_striped_total"); got != want {
				t.Errorf("node %d wrote %v sets, want %v", i, got, want)
			}
			readValues(t, f.nodes[i], bucket, values)
		}
		if ratio := float64(f.shardBytes()) / (68 << 20); ratio < 1.5 || ratio > 1.53 || sumSeries(f.nodes, "ais_replication_resends_total") > 0 {
			t.Errorf("the shards have %.3f times the payload, want 1.5 and no copies", ratio)
		}
		shards = len(f.shardFiles("*"))
	})
	f.step(t, "uploads outlast another node", func(t testing.TB) {
		if stored := f.putAround(t, bucket, some("outlast"), f.nodes[1].kill); stored != 4 {
			t.Fatalf("%d of 4 uploads succeeded", stored)
		}
		values = append(values, some("outlast")...)
		for _, v := range values {
			awaitValue(t, c, bucket, v)
		}
		f.begin(f.nodes[1])
		f.awaitSettled(jobWait)
		wantShards(t, shards)
	})
	f.step(t, "a crash of all nodes and the offline commands lose nothing and leave nothing", func(t testing.TB) {
		f.putAround(t, bucket, some("lost"), f.killAll)
		for i, verb := range []string{"check", "rebuild"} {
			wantCLI(t, f.nodes[i], "", "volume", verb, "--dir", filepath.Join(f.nodes[i].dir, "data"))
		}
		f.begin(f.nodes...)
		f.awaitSettled(jobWait)
		for _, v := range values {
			awaitValue(t, c, bucket, v)
		}
		wantShards(t, shards)
	})
	f.step(t, "the setting turns it off", func(t testing.TB) {
		f.set(map[string]string{"ec.arrival_size": "0"})
		f.agree(agreeMax)
		c.putValue(t, bucket, some("off")[0])
		wantShards(t, shards)
	})
	f.step(t, "a download outlasts the deletion that frees the sets", func(t testing.TB) {
		var downloads []io.ReadCloser
		for _, n := range f.nodes {
			r, err := newRaw(n).send(t.Context(), call{method: "GET", path: "/" + bucket + "/parts"})
			if err != nil {
				t.Fatal(err)
			}
			downloads = append(downloads, r.Body)
		}
		c.empty(t, bucket)
		for _, body := range downloads {
			f.awaitJob(f.nodes[0], f.startJob(f.nodes[0], api.XactionStart{Kind: "vacuum"}).ID, "is done", completed)
			if err := values[4].check(body); err != nil {
				t.Error(err)
			}
			_ = body.Close()
		}
		wantShards(t, 0)
	})
}
