package integration

import (
	"bytes"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/url"
	"sync"
	"syscall"
	"testing"
)

// pausedReader blocks once, between two parts of a body.
type pausedReader struct {
	reached *sync.WaitGroup
	resume  <-chan struct{}
}

func (p pausedReader) Read([]byte) (int, error) {
	p.reached.Done()
	<-p.resume
	return 0, io.EOF
}

// uploadAcross sends half of some objects and encrypted parts, makes a change, and sends the rest. No request is retried.
func uploadAcross(t *testing.T, n *node, prefix string, change func()) {
	t.Helper()
	c, resume := newRaw(n), make(chan struct{})
	var reached, done sync.WaitGroup
	var finish []func()
	for i := range sized(12, 24) {
		v := value{fmt.Sprint(prefix, i), 1, []int64{5 << 20, 1 << 20, 50_000}[i%3]}
		path, upload := "/moving/"+v.key, ""
		k := call{method: http.MethodPut, path: path, body: v.bytes()}
		if i%2 == 1 {
			r := compatCall("POST "+path+"?uploads", "", "X-Amz-Server-Side-Encryption", "AES256").must(t, c)
			upload = "uploadId=" + between(string(r.body), "<UploadId>", "</UploadId>")
			k.query, _ = url.ParseQuery("partNumber=1&" + upload)
		}
		q, err := c.request(t.Context(), k)
		if err != nil {
			t.Fatal(err)
		}
		reached.Add(1)
		half := len(k.body) / 2
		q.GetBody, q.Body = nil, io.NopCloser(io.MultiReader(bytes.NewReader(k.body[:half]), pausedReader{&reached, resume}, bytes.NewReader(k.body[half:])))
		var got reply
		done.Go(func() {
			var resp *http.Response
			if resp, err = c.client.Do(q); err == nil {
				got, err = readReply(resp)
			}
		})
		finish = append(finish, func() {
			if err != nil || got.status != http.StatusOK {
				t.Fatalf("%s: got %v, %v", path, got, err)
			}
			if upload != "" {
				compatCall("POST "+path+"?"+upload, "<CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"+got.header.Get("Etag")+"</ETag></Part></CompleteMultipartUpload>").must(t, c)
			}
			if r := compatCall("GET "+path, "").must(t, c); !bytes.Equal(r.body, k.body) {
				t.Errorf("%s has other content than was sent", path)
			}
		})
	}
	func() {
		defer close(resume)
		reached.Wait()
		change()
	}()
	done.Wait()
	for _, check := range finish {
		check()
	}
}

func TestPlannedChangesFailNoUpload(t *testing.T) {
	aloneIfFull(t)
	f, n := startTargets(t, 2)
	f.smallBucket("moving", "copies=2")
	uploadAcross(t, n, "join", func() {
		f.add("--roles", "target")
		f.awaitSettled(hangMax)
	})
	other := f.id(f.nodes[1])
	uploadAcross(t, n, "maintenance", func() {
		wantCLI(t, n, "", "cluster", "maintenance", "start", other)
		eventually(t, hangMax, "the node's lease has expired", func() error {
			c, err := cluster(t.Context(), n)
			if err == nil && shownNode(c, other).Lease != "" {
				err = errors.New("it has one")
			}
			return err
		})
	})
	wantCLI(t, n, "", "cluster", "maintenance", "stop", other)
	f.awaitSettled(hangMax)
	uploadAcross(t, n, "stop", func() {
		if err := f.nodes[1].cmd.Process.Signal(syscall.SIGTERM); err != nil {
			t.Fatal(err)
		}
		eventually(t, hangMax, "the node is down", func() error {
			c, err := cluster(t.Context(), n)
			if err == nil && shownNode(c, other).State != "down" {
				err = errors.New("it is not")
			}
			return err
		})
	})
	f.nodes[1].kill()
	f.nodes[1].start()
	f.agree(hangMax)
	f.awaitSettled(hangMax)
	uploadAcross(t, n, "decommission", func() { wantCLI(t, n, "", "cluster", "decommission", other) })
	wantCLI(t, n, "settled", "wait", "rebalance")
}

// TestDownloadSurvivesItsSource kills each replica in turn while a node without data relays the object.
func TestDownloadSurvivesItsSource(t *testing.T) {
	aloneIfFull(t)
	f := startFleet(t, 1, "--roles", "proxy")
	gateway := f.nodes[0]
	replicas := []*node{f.add("--roles", "target"), f.add("--roles", "target")}
	f.smallBucket("large", "copies=2")
	c, content := newRaw(gateway), value{"object", 1, sized[int64](48, 96) << 20}.bytes() // more than the socket buffers hold
	compatCall("PUT /large/object", string(content), "X-Amz-Server-Side-Encryption", "AES256").must(t, c)
	const from = 12_345
	for _, victim := range replicas {
		var bodies []io.ReadCloser
		for _, k := range []call{{path: "/large/object"}, {path: "/v1/objects/large/object", query: url.Values{"redirect": {"false"}}}} {
			k.method, k.header = http.MethodGet, http.Header{"Range": {fmt.Sprintf("bytes=%d-", from)}}
			resp, err := c.send(t.Context(), k)
			if err != nil {
				t.Fatal(err)
			}
			bodies = append(bodies, resp.Body)
		}
		victim.kill()
		for _, body := range bodies {
			got, err := io.ReadAll(body)
			if err = errors.Join(err, body.Close()); err != nil || !bytes.Equal(got, content[from:]) {
				t.Fatalf("got %d of %d bytes, or other bytes: %v", len(got), len(content)-from, err)
			}
		}
		victim.start()
		f.agree(hangMax)
		f.awaitSettled(hangMax)
	}
}

// TestDeleteSurvivesItsHome kills the home of some keys of a versioned bucket. No request is retried.
func TestDeleteSurvivesItsHome(t *testing.T) {
	aloneIfFull(t)
	const keys = 24
	f := startFleet(t, 1, "--roles", "proxy")
	victim := f.add("--roles", "target")
	f.add("--roles", "target")
	f.smallBucket("marked", "copies=2")
	wantCLI(t, f.nodes[0], "", "bucket", "props", "marked", "min_copies=1") // the cluster has only two disks
	c := newRaw(f.nodes[0])
	compatCall("PUT /marked?versioning", "<VersioningConfiguration><Status>Enabled</Status></VersioningConfiguration>").must(t, c)
	for i := range keys {
		compatCall(fmt.Sprint("PUT /marked/", i), "x").must(t, c)
	}
	if err := victim.cmd.Process.Signal(syscall.SIGSTOP); err != nil {
		t.Fatal(err)
	}
	var done sync.WaitGroup
	for i := range keys {
		done.Go(func() {
			var got reply
			resp, err := c.send(t.Context(), call{method: http.MethodDelete, path: fmt.Sprint("/marked/", i)})
			if err == nil {
				got, err = readReply(resp)
			}
			if err != nil || got.status != http.StatusNoContent {
				t.Errorf("key %d: got %v, %v", i, got, err)
			}
		})
		compatCall("HEAD /marked", "").must(t, c) // the delete gets under way meanwhile
	}
	victim.kill()
	done.Wait()
	if got := bytes.Count(compatCall("GET /marked?versions", "").must(t, c).body, []byte("<DeleteMarker>")); got != keys {
		t.Errorf("got %d delete markers, want %d", got, keys)
	}
}
