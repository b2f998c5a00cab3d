package integration

import (
	"archive/tar"
	"bufio"
	"bytes"
	"compress/gzip"
	"crypto/tls"
	"fmt"
	"io"
	"mime"
	"mime/multipart"
	"net"
	"net/http"
	"os"
	"strings"
	"testing"
	"time"

	"github.com/minio/minio-go/v7"

	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/test/miniotest"
)

// TestAIStore checks the table in docs/reference/aistore.md, through a node that holds no data.
func TestAIStore(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	home, gateway := f.nodes[0], f.add("--roles", "proxy")
	f.agree(agreeMax)
	s3 := newRaw(gateway)
	root, reader := newAIStoreClient(t, s3), newAIStoreClient(t, newPerson(t, s3, home, "reader", `"readonly"`).raw)
	f.run(t, "buckets", func(t *testing.T) { aistoreBuckets(t, root) })
	f.run(t, "objects", func(t *testing.T) { aistoreObjects(t, root, s3) })
	f.run(t, "append", func(t *testing.T) { aistoreAppend(t, root, newAIStoreClient(t, newRaw(home)), s3) })
	f.run(t, "many keys", func(t *testing.T) { aistoreManyKeys(t, root) })
	f.run(t, "members", func(t *testing.T) { aistoreMembers(t, root) })
	f.run(t, "batches", func(t *testing.T) { aistoreBatches(t, root) })
	f.run(t, "unsupported", func(t *testing.T) { aistoreUnsupported(t, root) })
	f.run(t, "access", func(t *testing.T) { aistoreAccess(t, root, reader, s3) })
	f.run(t, "cached", func(t *testing.T) { aistoreCached(t, root, reader, s3) })
	writer := newAIStoreClient(t, newPerson(t, s3, home, "writer", `"writeonly"`).raw)
	f.run(t, "uploads", func(t *testing.T) { aistoreUploads(t, root, reader, writer, s3) })
	f.run(t, "copies", func(t *testing.T) { aistoreCopies(t, root, s3, home) })
	f.run(t, "jobs", func(t *testing.T) { aistoreJobs(t, root, newAIStoreClient(t, newRaw(home)), reader, s3, f.id(home)) })
	f.run(t, "writes during a copy", func(t *testing.T) { aistoreWritesDuringCopy(t, root, s3) })
	f.run(t, "redirects", func(t *testing.T) { aistoreRedirects(t, root, home.url()) })
	if python := os.Getenv("AIS_SDK_PYTHON"); python != "" {
		f.run(t, "SDK", func(t *testing.T) { aistoreSDK(t, python, root) })
	}
	f.run(t, "map", func(t *testing.T) {
		type node struct {
			ID  string `json:"daemon_id"`
			Net struct {
				URL string `json:"direct_url"`
			} `json:"public_net"`
		}
		var m struct {
			Tmap, Pmap map[string]node
			Primary    node `json:"proxy_si"`
		}
		root.decode(t, "GET daemon?what=smap", &m)
		if len(m.Tmap) != 1 || m.Tmap[f.id(home)].Net.URL != home.url() || m.Pmap[f.id(gateway)].Net.URL != gateway.url() || m.Primary.ID == "" {
			t.Errorf("got %+v, want the target %s, the proxy %s and a primary", m, home.url(), gateway.url())
		}
	})
}

// breakOff sends a PUT whose body ends early, and waits until the node has given it up.
func (c aistoreClient) breakOff(t *testing.T, target string) {
	t.Helper()
	conn, err := net.Dial("tcp", strings.TrimPrefix(c.url, "http://"))
	importOK(t, err)
	defer func() { _ = conn.Close() }() // the request has ended
	_, err = fmt.Fprintf(conn, "PUT /v1/%s HTTP/1.1\r\nHost: ais\r\nAuthorization: Bearer %s\r\nContent-Length: %d\r\n\r\n%s", target, c.token, 2<<20, make([]byte, 1<<20))
	importOK(t, err)
	importOK(t, conn.(*net.TCPConn).CloseWrite())
	_, _ = io.Copy(io.Discard, conn) // the node may reset the connection
}

func aistoreBuckets(t *testing.T, c aistoreClient) {
	const create, destroy = `POST buckets/first?provider=ais {"action":"create-bck","name":"","value":null}`, `DELETE buckets/first {"action":"destroy-bck"}`
	c.want(t, 200, create)
	c.wantError(t, 409, create, "ais://first")
	c.want(t, 400, `POST buckets/_?provider=ais {"action":"create-bck"}`)
	c.want(t, 400, `POST buckets/first?provider=ais {"action":`)
	c.wantBody(t, 200, `GET buckets?provider=ais {"action":"list"}`, `[{"name":"first","provider":"ais"}]`)
	c.wantBody(t, 200, `GET buckets?provider=aws {"action":"list"}`, `[]`)
	if got := c.want(t, 200, "HEAD buckets/first?provider=ais").header.Get("Ais-Bucket-Props"); !strings.Contains(got, `"provider":"ais"`) {
		t.Errorf("got the properties %q", got)
	}
	c.wantError(t, 404, "GET objects/first/k?provider=aws", "aws://first")
	if got := c.want(t, 200, "GET buckets/first {}"); !strings.Contains(string(got.body), `"versioning":"off"`) {
		t.Errorf("without provider and action: got %v, want the REST API's reply", got)
	}
	c.want(t, 200, "PUT objects/first/k?provider=ais x")
	c.want(t, 409, "DELETE buckets/first")
	c.want(t, 200, destroy)
	c.wantError(t, 404, destroy, "ais://first")
}

func aistoreObjects(t *testing.T, c aistoreClient, s3 *raw) {
	const object, md5 = "objects/files/a%20b/%C3%A9?provider=ais", "5d41402abc4b2a76b9719d911017c592"
	s3.makeBucket(t, "files")
	c.wantError(t, 404, "GET "+object, "ais://files/a b/é")
	for name, sum := range map[string]string{"md5": md5, "xxhash2": "26c7827d889f6da3", "crc32c": "9a71bb4c",
		"sha256": "2cf24dba5fb0a30e26e83b2ac5b9e29e1b161e5c1fa7425e73043362938b9824"} {
		c.want(t, 200, "PUT "+object+" hello", "Ais-Checksum-Type", name, "Ais-Checksum-Value", sum, "Ais-Custom-Md", "Label=cat")
		c.want(t, 400, "PUT "+object+" jello", "Ais-Checksum-Type", name, "Ais-Checksum-Value", sum)
	}
	for _, got := range []reply{c.wantBody(t, 200, "GET "+object, "hello"), c.want(t, 200, "HEAD "+object)} {
		for name, want := range map[string]string{"Content-Length": "5", "Ais-Present": "true", "Ais-Checksum-Type": "md5", "Ais-Checksum-Value": md5, "Ais-Custom-Md": "label=cat"} {
			if got.header.Get(name) != want || got.header.Get("Ais-Atime") == "" {
				t.Errorf("got %v, want Ais-Atime and %s: %s", got.header, name, want)
			}
		}
	}
	if got := s3.must(t, call{method: "HEAD", path: "/files/a b/é"}).header; got.Get("Etag") != `"`+md5+`"` || got.Get("Content-Type") == "application/json" {
		t.Errorf("over S3: got %v, want the MD5 and not the SDK's content type", got)
	}
	c.wantBody(t, 206, "GET "+object, "ell", "Range", "bytes=1-3")
	c.wantBody(t, 206, "GET "+object, "lo", "Range", "bytes=-2")
	c.want(t, 416, "GET "+object, "Range", "bytes=5-")
	c.want(t, 200, "DELETE "+object)
	c.want(t, 404, "HEAD "+object)
}

func aistoreAppend(t *testing.T, c, home aistoreClient, s3 *raw) {
	const object = "objects/logs/day?provider=ais"
	piece := func(status int, step, handle, text string) string {
		t.Helper()
		return c.want(t, status, "PUT "+object+"&append_type="+step+"&append_handle="+handle+" "+text).header.Get("Ais-Append-Handle")
	}
	s3.makeBucket(t, "logs")
	s3.want(t, 200, "logs", "PUT /@?encryption <ServerSideEncryptionConfiguration><Rule><ApplyServerSideEncryptionByDefault>"+
		"<SSEAlgorithm>AES256</SSEAlgorithm></ApplyServerSideEncryptionByDefault></Rule></ServerSideEncryptionConfiguration>")
	large := strings.Repeat("0123456", 50000)
	piece(200, "flush", piece(200, "append", "", large), "")

	first := piece(200, "append", "", "a")
	second := piece(200, "append", first, "b")
	if again := piece(200, "append", first, "b"); again != second {
		t.Errorf("a repeated piece: got the handle %q, want %q", again, second)
	}
	piece(400, "append", first, "c")
	piece(400, "flush", first, "")
	c.want(t, 400, "PUT objects/logs/other?provider=ais&append_type=flush&append_handle="+second)
	c.wantBody(t, 200, "GET "+object, large)
	if handle := piece(200, "flush", second, "c"); handle != "" {
		t.Errorf("a flush returned the handle %q", handle)
	}
	piece(400, "flush", second, "c")
	piece(400, "flush", "", "c")

	// After a piece has failed, a flush needs its repetition.
	for _, repeat := range []bool{false, true} {
		handle, status := piece(200, "append", "", "d"), 400
		home.breakOff(t, object+"&append_type=append&append_handle="+handle)
		if repeat {
			handle, status = piece(200, "append", handle, "e"), 200
			c.want(t, 400, "PUT "+object+"&append_type=flush&append_handle="+handle, "Ais-Checksum-Type", "crc7", "Ais-Checksum-Value", "0") // keeps the pieces
		}
		piece(status, "flush", handle, "")
	}
	c.wantBody(t, 200, "GET "+object, large+"abcde")
	if got := s3.want(t, 200, "logs", "HEAD /@/day").header.Get("X-Amz-Server-Side-Encryption"); got != "AES256" {
		t.Errorf("got the encryption %q, want the bucket's default", got)
	}
}

func aistoreManyKeys(t *testing.T, c aistoreClient) {
	const bucket = "many?provider=ais"
	c.want(t, 200, `POST buckets/many {"action":"create-bck"}`)
	for _, key := range strings.Fields("a d/1 d/2 s-08 s-09 s-10 s-11 z") {
		c.want(t, 200, "PUT objects/many/"+key+"?provider=ais x")
	}
	c.wantList(t, bucket, `"prefix":"s-","flags":"0"`, 3, "s-08:1:64 s-09:1:64 s-10:1:64 s-11:1:64")
	c.wantList(t, bucket, `"start_after":"s-10","flags":"1"`, 0, "s-11:1:64 z:1:64")
	c.wantList(t, bucket, `"prefix":"none"`, 0, "")
	for _, empty := range []string{`null`, `{"objnames":[]}`, `{"objnames":[],"template":""}`, `{"template":"s-{1.."}`} {
		c.want(t, 400, `DELETE buckets/`+bucket+` {"action":"delete-listrange","value":`+empty+`}`)
	}
	c.runJob(t, "DELETE", bucket, "delete-listrange", `{"template":"s-{08..10..2}"}`)
	c.wantList(t, bucket, `"flags":"2048"`, 1, "a:1:64 d/:0:256 s-09:1:64 s-11:1:64 z:1:64")
	c.wantList(t, bucket, `"flags":"10240"`, 1, "a:1:64 s-09:1:64 s-11:1:64 z:1:64")
	for _, value := range []string{`{"objnames":["a","missing"]}`, `{"template":"d/"}`, `{"template":"s-{10..99999999}"}`} {
		c.runJob(t, "DELETE", bucket, "delete-listrange", value)
	}
	c.wantList(t, bucket, `"prefix":""`, 0, "s-09:1:64 z:1:64")
	c.want(t, 404, `GET cluster?what=status {"ID":"nosuchjob"}`)
}

func aistoreMembers(t *testing.T, c aistoreClient) {
	var shard strings.Builder
	w := tar.NewWriter(&shard)
	for _, name := range []string{"1.jpg", "d/2.jpg"} {
		_ = w.WriteHeader(&tar.Header{Name: name, Size: int64(len(name))})
		_, _ = w.Write([]byte(name))
	}
	if err := w.Close(); err != nil {
		t.Fatal(err)
	}
	c.want(t, 200, `POST buckets/shards {"action":"create-bck"}`)
	for _, key := range []string{"a.tar", "b.txt", "c.tar"} {
		c.want(t, 200, "PUT objects/shards/"+key+"?provider=ais "+shard.String())
	}
	if got := c.wantBody(t, 200, "GET objects/shards/a.tar?provider=ais&archregx=&archpath=d%2F2.jpg", "d/2.jpg"); got.header.Get("Ais-Checksum-Value") != "" {
		t.Errorf("a member has the checksum of its shard: %v", got.header)
	}
	if got := c.want(t, 200, "HEAD objects/shards/a.tar?provider=ais&archpath=1.jpg").header; got.Get("Content-Length") != "5" || got.Get("Ais-Checksum-Value") != "" {
		t.Errorf("HEAD of a member: got %v", got)
	}
	c.wantError(t, 404, "GET objects/shards/a.tar?provider=ais&archpath=3.jpg", "ais://shards/a.tar")
	const matching = "GET objects/shards/a.tar?provider=ais&archpath=&archmode="
	for query, want := range map[string]string{"regexp&archregx=%5E.%5C.": "1.jpg=1.jpg ", "prefix&archregx=d/": "d/2.jpg=d/2.jpg ", "substr&archregx=2.": "d/2.jpg=d/2.jpg ",
		"suffix&archregx=.jpg": "1.jpg=1.jpg d/2.jpg=d/2.jpg ", "wdskey&archregx=d/2": "d/2.jpg=d/2.jpg "} {
		if got := tarText(t, bytes.NewReader(c.want(t, 200, matching+query).body)); got != want {
			t.Errorf("%s: got %q, want %q", query, got, want)
		}
	}
	c.wantError(t, 404, matching+"wdskey&archregx=d", "ais://shards/a.tar")
	c.want(t, 400, matching+"regexp&archregx=(")
	c.want(t, 400, matching+"glob&archregx=a")
	c.want(t, 400, matching+"prefix&archregx=1", "Range", "bytes=1-")
	for pageSize := range 5 {
		c.wantList(t, "shards", `"flags":"8"`, pageSize,
			"a.tar:3072:576 a.tar/1.jpg:5:192 a.tar/d/2.jpg:7:192 b.txt:3072:64 c.tar:3072:576 c.tar/1.jpg:5:192 c.tar/d/2.jpg:7:192")
	}
}

// tarText returns "NAME=CONTENT " for each file.
func tarText(t *testing.T, archive io.Reader) (text string) {
	t.Helper()
	for r := tar.NewReader(archive); ; {
		h, err := r.Next()
		if err == io.EOF {
			return text
		}
		content, readErr := io.ReadAll(r)
		if err != nil || readErr != nil {
			t.Fatalf("after %q: %v, %v", text, err, readErr)
		}
		text += h.Name + "=" + string(content) + " "
	}
}

func aistoreBatches(t *testing.T, c aistoreClient) {
	const (
		request = `GET ml/moss/shards?provider=ais {"in":[{"objname":"c.tar","archpath":"d/2.jpg","start":2,"length":-1,"opaque":"-_8="},` +
			`{"objname":"gone"},{"objname":"z","bucket":"many","provider":"ais"},{"objname":"b.txt","length":1}],`
		want = "shards/c.tar/d/2.jpg=2.jpg __404__/shards/gone= many/z=x shards/b.txt=1 "
	)
	check := func(archive io.Reader, want string) {
		t.Helper()
		if got := tarText(t, archive); got != want {
			t.Errorf("got %q, want %q", got, want)
		}
	}
	got := c.want(t, 200, request+`"coer":true,"strm":true,"mime":".tar"}`)
	if check(bytes.NewReader(got.body), want); got.header.Get("Content-Type") != "application/x-tar" {
		t.Errorf("got the content type %q", got.header.Get("Content-Type"))
	}
	unzipped, err := gzip.NewReader(bytes.NewReader(c.want(t, 200, request+`"coer":true,"strm":true,"onob":true,"mime":".tgz"}`).body))
	if err != nil {
		t.Fatal(err)
	}
	check(unzipped, "c.tar/d/2.jpg=2.jpg __404__/gone= z=x b.txt=1 ")

	got = c.want(t, 200, request+`"coer":true}`)
	_, parameters, _ := mime.ParseMediaType(got.header.Get("Content-Type"))
	form, err := multipart.NewReader(bytes.NewReader(got.body), parameters["boundary"]).ReadForm(1 << 20)
	if err != nil || len(form.Value["metadata"]) != 1 || len(form.Value["archive"]) != 1 {
		t.Fatalf("got %v, %v, want the parts metadata and archive", got, err)
	}
	check(strings.NewReader(form.Value["archive"][0]), want)
	const described = `{"out":[{"objname":"c.tar","bucket":"shards","provider":"ais","archpath":"d/2.jpg","opaque":"-_8=","size":5},` +
		`{"objname":"gone","bucket":"shards","provider":"ais","size":0,"err_msg":"ais://shards/gone does not exist"},`
	if got := form.Value["metadata"][0]; !strings.HasPrefix(got, described) {
		t.Errorf("got %s, want it to start with %s", got, described)
	}

	c.wantError(t, 404, request+`"strm":true}`, "ais://shards/gone")
	c.wantError(t, 404, `GET ml/moss {"in":[{"objname":"z","bucket":"many","provider":"aws"}],"coer":true}`, "aws://many")
	c.want(t, 501, request+`"mime":".zip"}`)
	for _, entries := range []string{``, `{"objname":"z"}`, `{"objname":"z","bucket":"many","start":-1}`, strings.Repeat(`{"objname":"z","bucket":"many"},`, 10000) + "{}"} {
		c.want(t, 400, `GET ml/moss {"in":[`+entries+`]}`)
	}

	// This failure comes after the first MiB: an error without streaming, and with it a cut connection.
	c.want(t, 200, "PUT objects/shards/large?provider=ais "+strings.Repeat("x", 2<<20))
	const late = `{"in":[{"objname":"large"},{"objname":"gone"}]`
	c.wantError(t, 404, "GET ml/moss/shards "+late+"}", "ais://shards/gone")
	for _, format := range []string{".tar", ".tgz"} {
		if got, err := c.send(t, "GET ml/moss/shards "+late+`,"strm":true,"mime":"`+format+`"}`); err == nil {
			t.Errorf("%s: got the complete reply %d", format, got.status)
		}
	}
}

func aistoreUnsupported(t *testing.T, c aistoreClient) {
	const object = "objects/files/kept?provider=ais"
	c.want(t, 200, "PUT "+object+" kept")
	for _, line := range []string{
		"PUT " + object + "&object_to=ais/@other%23ns/files/copy", "POST " + object + ` {"action":"rename-obj"}`, "PUT " + object + "&archpath=x member",
		"DELETE " + object + ` {"action":"evict-listrange"}`,
		"GET " + object + "&etl_name=resize", "GET " + object + "&namespace=@other%23ns", `POST objects/files?provider=ais {"action":"promote"}`,
		`POST buckets/files?provider=ais {"action":"etl-bck"}`, "DELETE buckets/files?provider=ais", `GET buckets/files {"action":"destroy-bck"}`,
		`GET buckets/files {"action":"list","value":{"flags":"4096"}}`, `PUT cluster {"action":"shutdown"}`, "GET cluster?what=sysinfo",
		"GET etl", "POST sort {}", "POST download {}", "GET reverse/daemon?what=config",
	} {
		c.want(t, 501, line)
	}
	c.want(t, 501, "PUT "+object+" other", "If-None-Match", "*")
	c.wantBody(t, 200, "GET "+object, "kept")
}

func aistoreAccess(t *testing.T, root, reader aistoreClient, s3 *raw) {
	const object = "objects/guarded/open/k?provider=ais"
	anonymous, forged := root, root
	anonymous.token, forged.token = "", root.token+"x"
	s3.makeBucket(t, "guarded")
	root.want(t, 200, "PUT "+object+" x")
	handle := root.want(t, 200, "PUT "+object+"&append_type=append y").header.Get("Ais-Append-Handle")
	for _, line := range []string{"PUT " + object + " y", "DELETE " + object, "PUT " + object + "&append_type=append y",
		"PUT " + object + "&append_type=flush&append_handle=" + handle, `POST buckets/mine {"action":"create-bck"}`,
		`DELETE buckets/guarded {"action":"destroy-bck"}`, `DELETE buckets/guarded {"action":"delete-listrange","value":{"objnames":["open/k"]}}`} {
		reader.want(t, 403, line)
		anonymous.want(t, 401, line)
	}
	reader.wantBody(t, 200, "GET "+object, "x")
	for _, line := range []string{"GET " + object, "HEAD buckets/guarded?provider=ais", `GET buckets/guarded {"action":"list"}`, "GET buckets?provider=ais", "GET daemon?what=smap",
		`GET ml/moss/guarded {"in":[{"objname":"open/k"}],"coer":true,"strm":true}`} {
		anonymous.want(t, 401, line)
		forged.want(t, 401, line)
	}
	anonymous.want(t, 200, "GET health")

	s3.want(t, 204, "guarded", `PUT /@?policy {"Statement":[`+bucketRule("Allow", `"s3:GetObject"`, "")+","+
		bucketRule("Allow", `"s3:*"`, `"StringEquals":{"s3:prefix":"open/"}`)+`]}`)
	eventually(t, hangMax, "the home has the policy", func() error {
		got, err := anonymous.client.Get(anonymous.url + "/guarded/open/k")
		if err == nil && (got.Body.Close() != nil || got.StatusCode != 200) {
			err = fmt.Errorf("got %s", got.Status)
		}
		return err
	})
	anonymous.wantBody(t, 200, "GET "+object, "x")
	anonymous.wantList(t, "guarded", `"prefix":"open/"`, 0, "open/k:1:64")
	anonymous.want(t, 401, `GET buckets/guarded {"action":"list"}`)
	anonymous.want(t, 401, `DELETE buckets/guarded {"action":"delete-listrange","value":{"template":"open/"}}`) // a delete has no s3:prefix
	anonymous.want(t, 401, "GET objects/guarded/open/k")                                                        // the REST API has no anonymous access
}

func aistoreCached(t *testing.T, c, reader aistoreClient, s3 *raw) {
	const bucket, object, copies = "cached?provider=aws", "objects/cached/s-1?provider=aws", `"flags":"1"`
	backend := miniotest.Start(t)
	backend.Bucket("source", false)
	write := func(key, text string) {
		if _, err := backend.Client.PutObject(t.Context(), "source", key, strings.NewReader(text), int64(len(text)), minio.PutObjectOptions{}); err != nil {
			t.Fatal(err)
		}
	}
	for _, key := range []string{"s-1", "s-2", "s-3"} {
		write(key, "x")
	}
	s3.makeBucket(t, "cached")
	s3.want(t, 201, "", fmt.Sprintf(`POST /v1/remotes {"name":"store","url":%q,"access_key":%q,"secret_key":%q}`, backend.URL, backend.AccessKey, backend.SecretKey))
	s3.want(t, 200, "", `PATCH /v1/buckets/cached {"backend":"store/source","backend_max_age":"none"}`)
	c.wantBody(t, 200, `GET buckets?provider=aws {"action":"list"}`, `[{"name":"cached","provider":"aws"}]`)
	run := func(method, kind, value string) {
		t.Helper()
		if failure := c.runJob(t, method, bucket, kind, value); failure != "" {
			t.Errorf("%s %.80s: %s", kind, value, failure)
		}
	}
	s3.want(t, 204, "", `PUT /cached?policy {"Statement":[{"Effect":"Allow","Principal":"*","Action":"s3:GetObject","Resource":"arn:aws:s3:::cached/*"}]}`)
	anonymous := aistoreClient{url: c.url, client: c.client} // may read, but not list
	wantPresent := func(want string) {
		t.Helper()
		for _, c := range []aistoreClient{c, anonymous} {
			if got := c.want(t, 200, "HEAD "+object).header.Get("Ais-Present"); got != want {
				t.Errorf("got Ais-Present %q, want %s", got, want)
			}
		}
	}

	run("POST", "prefetch-listrange", `{"objnames":["s-2"],"coer":false,"latest-ver":false}`)
	wantPresent("false")
	c.wantList(t, bucket, `"flags":"0"`, 2, "s-1:1:0 s-2:1:64 s-3:1:0")
	c.wantList(t, bucket, copies, 0, "s-2:1:64")
	run("POST", "prefetch-listrange", `{"template":"s-{1..2}"}`)
	wantPresent("true")
	write("s-1", "new")
	write("s-2", "new")
	reader.wantBody(t, 200, "GET "+object, "x")
	reader.wantBody(t, 200, "GET "+object+"&latest-ver=true", "new")
	run("POST", "prefetch-listrange", `{"template":"s-","latest-ver":true}`)
	c.wantList(t, bucket, copies, 0, "s-1:3:64 s-2:3:64 s-3:1:64")
	if failure := c.runJob(t, "POST", bucket, "prefetch-listrange", `{"objnames":["gone"]}`); !strings.Contains(failure, "gone") {
		t.Errorf("a missing key: got the failure %q", failure)
	}

	run("DELETE", "evict-listrange", `{"objnames":["s-1",`+strings.Repeat(`"`+strings.Repeat("k", 1000)+`",`, 10)+`"s-3"]}`) // two jobs
	reader.want(t, 403, "DELETE buckets/"+bucket+` {"action":"evict-remote-bck"}`)
	reader.want(t, 403, "POST buckets/"+bucket+` {"action":"prefetch-listrange","value":{"template":""}}`)
	c.wantList(t, bucket, copies, 0, "s-2:3:64")
	c.want(t, 200, "DELETE buckets/"+bucket+`&keep_bck_md=False {"action":"evict-remote-bck"}`)
	c.wantList(t, bucket, copies, 0, "")

	blob := c.want(t, 200, `POST objects/cached?provider=aws {"action":"blob-download","name":"s-3","value":{"latest-ver":false}}`)
	c.awaitJob(t, string(blob.body), "prefetch-listrange")
	c.wantList(t, bucket, copies, 0, "s-3:1:64")
	write("s-3", "newer") // a copy carries this, into and out of a cached bucket
	c.want(t, 200, copyLine("cached/s-3", "files/single"))
	write("s-3", "newest")
	run("POST", "copy-listrange", `{"objnames":["s-3"],"prepend":"c/","tobck":{"name":"cached","provider":"aws"}}`)
	c.wantBody(t, 200, "GET objects/files/single?provider=ais", "newer")
	c.wantBody(t, 200, "GET objects/cached/c/s-3?provider=aws&latest-ver=true", "newest")
	u := c.upload(t, "objects/cached/joined?provider=aws")
	u.part(200, 1, "a")
	u.part(200, 2, "b")
	u.complete(200, 1, 2)
	c.wantBody(t, 200, "GET objects/cached/joined?provider=aws&latest-ver=true", "ab")

	appendText := func(text string) {
		t.Helper()
		handle := c.want(t, 200, "PUT "+object+"&append_type=append "+text).header.Get("Ais-Append-Handle")
		c.want(t, 200, "PUT "+object+"&append_type=flush&append_handle="+handle)
	}
	write("s-1", strings.Repeat("x", 40<<20)) // without a copy, and more than the buffers on its way hold
	appendText("x")
	write("s-1", "new") // the copy is outdated
	appendText("er")
	c.wantBody(t, 200, "GET "+object+"&latest-ver=true", "newer")
	c.want(t, 200, `DELETE buckets/cached {"action":"destroy-bck"}`)
	if o, err := backend.Client.StatObject(t.Context(), "source", "s-1", minio.StatObjectOptions{}); err != nil || o.Size != 5 {
		t.Errorf("in the backend of a destroyed bucket: got %d bytes, %v, want 5", o.Size, err)
	}
}

// TestAIStoreUploadOverHTTPS sends an upload as the SDK does: first its header alone, and then all of it to the Location.
func TestAIStoreUploadOverHTTPS(t *testing.T) {
	t.Parallel()
	certificate := newTestCertificate(t)
	n := startNode(t, "--tls-cert", config(t, certificate.cert), "--tls-key", config(t, certificate.key))
	c := aistoreClient{"https://" + n.address(), auth.NewToken(auth.Credential{AccessKey: rootKey, Secret: rootSecret}, time.Now().Add(time.Hour)), newRaw(n).client}
	c.client.Transport.(*http.Transport).TLSClientConfig = certificate.clientTrust
	c.want(t, 200, `POST buckets/secure {"action":"create-bck"}`)
	const object = "objects/secure/k?provider=ais"
	for _, length := range []int{0, 5} {
		conn, err := tls.Dial("tcp", n.address(), certificate.clientTrust)
		if err != nil {
			t.Fatal(err)
		}
		defer func() { _ = conn.Close() }()
		_, _ = fmt.Fprintf(conn, "PUT /v1/%s HTTP/1.1\r\nHost: %s\r\nAuthorization: Bearer %s\r\nConnection: close\r\nContent-Length: %d\r\n\r\n", object, n.address(), c.token, length)
		got, err := http.ReadResponse(bufio.NewReader(conn), nil)
		if err != nil || got.StatusCode != 307 {
			t.Fatalf("length %d: got %v, %v, want 307", length, got, err)
		}
		if c.want(t, 404, "GET "+object); length > 0 {
			c.want(t, 200, "PUT "+strings.TrimPrefix(got.Header.Get("Location"), c.url+"/v1/")+"&provider=ais hello") // the SDK adds its parameters again
		}
	}
	c.wantBody(t, 200, "GET "+object, "hello")
}
