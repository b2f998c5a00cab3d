package integration

import (
	"archive/tar"
	"bufio"
	"crypto/tls"
	"fmt"
	"net/http"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/auth"
)

// TestAIStore checks the table in docs/reference/aistore.md, through a node that holds no data.
func TestAIStore(t *testing.T) {
	t.Parallel()
	f := startFleet(t, 1)
	home, gateway := f.nodes[0], f.add("--roles", "proxy")
	f.agree(agreeMax)
	s3 := newRaw(gateway)
	root := newAIStoreClient(t, s3)
	f.run(t, "buckets", func(t *testing.T) { aistoreBuckets(t, root) })
	f.run(t, "objects", func(t *testing.T) { aistoreObjects(t, root, s3) })
	f.run(t, "append", func(t *testing.T) { aistoreAppend(t, root, s3) })
	f.run(t, "many keys", func(t *testing.T) { aistoreManyKeys(t, root) })
	f.run(t, "members", func(t *testing.T) { aistoreMembers(t, root) })
	f.run(t, "unsupported", func(t *testing.T) { aistoreUnsupported(t, root) })
	f.run(t, "access", func(t *testing.T) {
		aistoreAccess(t, root, newAIStoreClient(t, newPerson(t, s3, home, "reader", `"readonly"`).raw), s3)
	})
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

func aistoreAppend(t *testing.T, c aistoreClient, s3 *raw) {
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
	c.wantBody(t, 200, "GET "+object, large+"abc")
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
	c.wantError(t, 404, "GET objects/shards/a.tar?provider=ais&archpath=3.jpg", "ais://shards/a.tar")
	for pageSize := range 5 {
		c.wantList(t, "shards", `"flags":"8"`, pageSize,
			"a.tar:3072:576 a.tar/1.jpg:5:192 a.tar/d/2.jpg:7:192 b.txt:3072:64 c.tar:3072:576 c.tar/1.jpg:5:192 c.tar/d/2.jpg:7:192")
	}
}

func aistoreUnsupported(t *testing.T, c aistoreClient) {
	const object = "objects/files/kept?provider=ais"
	c.want(t, 200, "PUT "+object+" kept")
	for _, line := range []string{
		"PUT " + object + "&object_to=ais/@%23/files/copy", "PUT " + object + "&uploadId=1&partNumber=1 part", "PUT " + object + "&archpath=x member",
		"DELETE " + object + `&uploadId=1 {"action":"mpt-abort"}`, "DELETE " + object + ` {"action":"evict-listrange"}`, "PATCH " + object + " {}",
		"GET " + object + "&etl_name=resize", "GET " + object + "&namespace=@other%23ns", `POST objects/files?provider=ais {"action":"promote"}`,
		`POST buckets/files?provider=ais {"action":"copy-bck"}`, "DELETE buckets/files?provider=ais", `GET buckets/files {"action":"destroy-bck"}`,
		`GET buckets/files {"action":"list","value":{"flags":"4096"}}`, `PUT cluster {"action":"shutdown"}`, "GET cluster?what=sysinfo",
		"GET etl", "POST sort {}", "POST download {}", "GET reverse/daemon?what=log",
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
	for _, line := range []string{"GET " + object, "HEAD buckets/guarded?provider=ais", `GET buckets/guarded {"action":"list"}`, "GET buckets?provider=ais", "GET daemon?what=smap"} {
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
