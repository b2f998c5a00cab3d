package integration

import (
	"bufio"
	"fmt"
	"net"
	"net/http"
	"strings"
	"testing"
	"time"
)

// addTarget gives a cluster whose only node is a proxy its target, and returns the proxy. That node holds no data, so it
// forwards every request for an object.
func (f *fleet) addTarget() (gateway *node) {
	f.add("--roles", "target")
	f.agree(agreeMax)
	f.awaitSettled(agreeMax)
	return f.nodes[0]
}

// TestThroughGateway repeats the S3 tests through a node that holds no data.
func TestThroughGateway(t *testing.T) {
	t.Parallel()
	n := startPatientFleet(t, "--roles", "proxy").addTarget()
	t.Run("bad input", func(t *testing.T) { badInput(t, n) })
	t.Run("chunked uploads", func(t *testing.T) { chunkedUploads(t, n) })
	t.Run("headers", func(t *testing.T) { clientHeaders(t, n) })
	t.Run("features", func(t *testing.T) { features(t, n, n) })
	t.Run("names", func(t *testing.T) { carryNames(t, n, "ais") })                                // the command line is redirected
	t.Run("clients", func(t *testing.T) { carryFiles(t, n, 30, sized[int64](5, 17)<<20, "aws") }) // slow to start; "features" runs its library
	t.Run("deleted bucket", func(t *testing.T) { uploadIntoDeletedBucket(t, n) })
}

// TestLargeCopiesBetweenNodes copies to new keys through every node, until a replica of the source has been asked to make some.
func TestLargeCopiesBetweenNodes(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 3)
	f.awaitSettled(agreeMax)
	f.set(map[string]string{"ec.arrival_size": "512KiB"})
	body := strings.Repeat("0123456789a", 60_000)
	asked := func() float64 { return sumSeries(f.nodes, "ais_gateway_requests_total", `"asked"`) }
	for bucket, policy := range map[string]string{"copied": "copies=2", "coded": "ec=2+1"} {
		wantCLI(t, f.nodes[0], "", "bucket", "create", bucket, "--policy", policy)
		newRaw(f.nodes[0]).want(t, http.StatusOK, bucket, "PUT /@/source "+body, "x-amz-server-side-encryption", "AES256")
		for i, before := 0, asked(); i < 9 || asked() == before; i++ {
			if i == 300 {
				t.Fatalf("%s: the home has made every copy", policy)
			}
			c, source := newRaw(f.nodes[i%3]), bucket+"/source"
			whole, parts := fmt.Sprint(" /@/whole", i), fmt.Sprint(" /@/parts", i)
			c.want(t, http.StatusOK, bucket, "PUT"+whole, "x-amz-copy-source", source)
			c.want(t, http.StatusPreconditionFailed, bucket, "PUT"+whole, "x-amz-copy-source", source, "If-None-Match", "*")
			started := c.want(t, http.StatusOK, bucket, "POST"+parts+"?uploads", "x-amz-server-side-encryption", "AES256")
			upload := parts + "?uploadId=" + between(string(started.body), "<UploadId>", "<")
			part := c.want(t, http.StatusOK, bucket, "PUT"+upload+"&partNumber=1", "x-amz-copy-source", source, "x-amz-copy-source-range", "bytes=7-600006")
			tag := between(string(part.body), "<ETag>", "<")
			c.want(t, http.StatusOK, bucket, "POST"+upload+" <CompleteMultipartUpload><Part><PartNumber>1</PartNumber><ETag>"+tag+"</ETag></Part></CompleteMultipartUpload>")
			for key, want := range map[string]string{whole: body, parts: body[7:600_007]} {
				if got := c.want(t, http.StatusOK, bucket, "GET"+key); string(got.body) != want {
					t.Errorf("%s,%s: got %d other bytes", policy, key, len(got.body))
				}
			}
		}
	}
}

// beginUpload sends the header of a PUT and waits for 100 Continue. The function returned sends body and reads the reply.
func beginUpload(t *testing.T, n *node, path string, size int) func(body []byte) reply {
	t.Helper()
	req, err := newRaw(n).request(t.Context(), call{method: "PUT", path: path, body: make([]byte, size)})
	if err != nil {
		t.Fatal(err)
	}
	conn, err := net.Dial("tcp", n.address())
	if err != nil {
		t.Fatal(err)
	}
	t.Cleanup(func() { _ = conn.Close() })
	_ = conn.SetDeadline(time.Now().Add(hangMax))
	replies := bufio.NewReader(conn)
	exchange := func(b []byte) reply {
		_, _ = conn.Write(b) // a refusal may come before all is sent
		resp, err := http.ReadResponse(replies, nil)
		if err != nil {
			t.Fatal(err)
		}
		r, err := readReply(resp)
		if err != nil {
			t.Fatal(err)
		}
		return r
	}
	if r := exchange(head(req, "Expect: 100-continue", fmt.Sprint("Content-Length: ", size))); r.status != http.StatusContinue {
		t.Fatalf("got %v, want 100 Continue", r)
	}
	return exchange
}

func uploadIntoDeletedBucket(t *testing.T, n *node) {
	c := newRaw(n)
	for _, size := range []int{100, 1 << 20} {
		c.makeBucket(t, "going")
		finish := beginUpload(t, n, "/going/key", size)
		c.must(t, call{method: "DELETE", path: "/going"})
		if r := finish(make([]byte, size)); !refused(r, "404 NoSuchBucket") {
			t.Errorf("%d bytes: got %v, want 404 NoSuchBucket", size, r)
		}
	}
}
