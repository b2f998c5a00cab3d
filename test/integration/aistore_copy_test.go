package integration

import (
	"net/url"
	"os"
	"os/exec"
	"slices"
	"strings"
	"testing"
)

func copyLine(from, to string) string {
	return "PUT objects/" + from + "?provider=ais&latest-ver=false&synchronize=false&object_to=" + url.QueryEscape("ais/@#/"+to)
}

func aistoreCopies(t *testing.T, root aistoreClient, s3 *raw, home *node) {
	s3.makeBucket(t, "originals")
	s3.makeBucket(t, "tight")
	makeGuardedBucket(t, s3, "vault")
	s3.want(t, 200, "", `PUT /v1/policies/copier {"Statement":[`+
		`{"Effect":"Allow","Action":"s3:GetObject","Resource":"arn:aws:s3:::originals/open/*"},`+
		`{"Effect":"Allow","Action":"s3:ListBucket","Resource":"arn:aws:s3:::originals","Condition":{"StringLike":{"s3:prefix":"open/*"}}},`+
		`{"Effect":"Deny","Action":"s3:PutObject","Resource":"arn:aws:s3:::vault/mine/open/a.jpg"},`+
		`{"Effect":"Allow","Action":"s3:PutObject","Resource":"arn:aws:s3:::vault/mine/*"}]}`)
	copier := newAIStoreClient(t, newPerson(t, s3, home, "copier", `"copier"`).raw)
	for _, key := range strings.Fields("open/a.jpg open/b.txt secret") {
		root.want(t, 200, "PUT objects/originals/"+key+"?provider=ais "+key, "Ais-Custom-Md", "label=cat")
	}
	s3.want(t, 200, "", "PUT /originals/open/tagged x", "X-Amz-Tagging", "a=b")

	copier.want(t, 200, copyLine("originals/open/a.jpg", "vault/mine/a+b"))
	wantGuarded(t, s3, "/vault/mine/a+b", "open/a.jpg")
	copier.wantError(t, 403, copyLine("originals/secret", "vault/mine/s"), "ais://originals/secret")
	copier.wantError(t, 403, copyLine("originals/open/a.jpg", "vault/other"), "ais://vault/other")
	copier.want(t, 403, copyLine("originals/open/tagged", "vault/mine/t"))
	root.wantError(t, 404, copyLine("originals/secret", "nowhere/k"), "ais://nowhere")
	root.wantError(t, 404, copyLine("originals/gone", "vault/k"), "ais://originals/gone")
	root.want(t, 400, copyLine("originals/secret", "originals/secret"))
	s3.want(t, 200, "tight", `PATCH /v1/buckets/@ {"quota_bytes":3}`)
	root.want(t, 507, copyLine("originals/secret", "tight/k"))

	const copied = "objects/vault/mine/a%2Bb?provider=ais"
	for _, step := range [][3]string{{"", `{"Size":"big"}`, "label=cat size=big"}, {"&set-new-custom=true", `{"n":"1"}`, "n=1"}} {
		root.want(t, 200, "PATCH "+copied+step[0]+` {"action":"","value":`+step[1]+"}")
		if got := strings.Join(root.wantBody(t, 200, "GET "+copied, "open/a.jpg").header.Values("Ais-Custom-Md"), " "); got != step[2] {
			t.Errorf("after %s: got the metadata %q, want %q", step[1], got, step[2])
		}
	}
	root.want(t, 400, "PATCH "+copied+` {"value":{"n":"1\r\nX: y"}}`)
	root.want(t, 404, `PATCH objects/vault/gone?provider=ais {"value":{"n":"1"}}`)
	copier.want(t, 403, "PATCH "+copied+` {"value":{"n":"2"}}`)

	// A job has the permissions of its starter, who can wait for it.
	const toVault = `"tobck":{"name":"vault","provider":"ais","namespace":null}`
	failure := copier.runJob(t, "POST", "originals?provider=ais", "copy-listrange", `{"objnames":["open/b.txt","secret"],"prepend":"mine/",`+toVault+"}")
	if !strings.Contains(failure, `"secret"`) {
		t.Errorf("got the failure %q, want that of the key which the user may not read", failure)
	}
	wantGuarded(t, s3, "/vault/mine/open/b.txt", "open/b.txt")
	const vault = "originals?provider=ais&bck_to=ais/@%23/vault/"
	copier.want(t, 403, "POST buckets/"+vault+` {"action":"copy-bck","value":{"prepend":"mine/"}}`)
	copier.want(t, 403, "POST buckets/"+vault+` {"action":"copy-bck","value":{"prefix":"open/a"}}`) // or its job would hold up those of the bucket
	if copier.runJob(t, "POST", "originals?provider=ais", "copy-listrange", `{"objnames":["open/b.txt","open/a.jpg"],"prepend":"mine/",`+toVault+"}") == "" {
		t.Error("a job has written where its starter may not")
	}
	root.wantList(t, "vault", `"flags":"16"`, 0, "mine/a+b:0:64 mine/open/b.txt:0:64")

	const mirror = "originals?provider=ais&bck_to=ais/@%23/mirror/"
	run := func(value, want string) {
		t.Helper()
		if failure := root.runJob(t, "POST", mirror, "copy-bck", value); failure != "" {
			t.Errorf("%s: %s", value, failure)
		}
		root.wantList(t, "mirror", `"flags":"0"`, 0, want)
	}
	run(`{"prefix":"open/a","prepend":"x-","ext":{"jpg":"jpeg"}}`, "x-open/a.jpeg:10:64") // which creates the bucket
	run(`{"dry_run":true,"synchronize":true}`, "x-open/a.jpeg:10:64")
	run(`{"synchronize":true}`, "open/a.jpg:10:64 open/b.txt:10:64 open/tagged:1:64 secret:6:64")
	root.want(t, 400, `POST buckets/originals?provider=ais&bck_to=ais/@%23/never/ {"action":"copy-bck","value":{"synchronize":true,"prepend":"x"}}`)
	root.want(t, 404, "HEAD buckets/never?provider=ais")
	for _, ontoSource := range []string{`"objnames":["secret"],"ext":{"jpg":"png"}`, `"objnames":["a","xa"],"prepend":"x"`} {
		root.want(t, 400, `POST buckets/originals?provider=ais {"action":"copy-listrange","value":{`+ontoSource+`,"tobck":{"name":"originals"}}}`)
	}
	root.want(t, 400, `POST buckets/originals?provider=ais&bck_to=ais/@%23/originals/ {"action":"copy-bck","value":{"prepend":"x"}}`)

	root.runJob(t, "POST", "mirror?provider=ais&bck_to=ais/@%23/renamed/", "move-bck", "null")
	root.want(t, 404, "HEAD buckets/mirror?provider=ais")
	copier.want(t, 403, `POST buckets/renamed?provider=ais&bck_to=ais/@%23/stolen/ {"action":"move-bck"}`)
	id := string(root.want(t, 202, `GET buckets/renamed {"action":"summary-bck","value":{"prefix":"open/"}}`).body)
	summary := `GET buckets/renamed {"action":"summary-bck","value":{"uuid":"` + id + `"}}`
	copier.want(t, 403, summary)
	id = root.want(t, 202, "HEAD buckets/renamed/open/?provider=ais&bsumm_remote=True").header.Get("Ais-Xaction-Id")
	for _, got := range []string{string(root.want(t, 200, summary).body),
		root.want(t, 200, "HEAD buckets/renamed?provider=ais&bsumm_remote=True&uuid="+id).header.Get("Ais-Bucket-Summ")} {
		if !strings.Contains(got, `"obj_count_present":"3"`) || !strings.Contains(got, `"size_all_present_objs":"21"`) {
			t.Errorf("got the summary %s, want 3 objects with 21 bytes", got)
		}
	}
}

// aistoreJobs starts jobs through one node, and asks another.
func aistoreJobs(t *testing.T, root, other, reader aistoreClient, s3 *raw, node string) {
	const start = `PUT cluster {"action":"start","value":{"ID":"","Kind":"lru","DaemonID":"","Bck":null,"Buckets":null}}`
	reader.want(t, 403, start)
	root.want(t, 501, strings.Replace(start, "lru", "rechunk", 1))
	lru := string(root.want(t, 200, start).body)
	if failure := other.awaitJob(t, lru, "lru"); failure != "" {
		t.Errorf("lru: %s", failure)
	}
	reader.want(t, 404, `GET cluster?what=status {"ID":"`+lru+`"}`)
	var ended []struct{ UUID string }
	other.decode(t, `GET cluster?what=status_all {"kind":"lru","node":"","show_active":false}`, &ended)
	if len(ended) != 1 || ended[0].UUID != lru {
		t.Errorf("got %+v, want only %s", ended, lru)
	}
	reader.wantBody(t, 200, `GET cluster?what=status_all {"kind":"lru"}`, "[]")
	root.wantBody(t, 200, `GET cluster?what=qryxstats {"Kind":"get-batch"}`, "{}")

	root.want(t, 200, "PUT objects/originals/large?provider=ais "+strings.Repeat("x", 2<<20))
	s3.want(t, 200, "", `PATCH /v1/config {"jobs.bandwidth":"1KiB"}`) // so that the copy does not end by itself
	id := string(root.want(t, 200, `POST buckets/originals?provider=ais&bck_to=ais/@%23/vault/ {"action":"copy-bck","value":{}}`).body)
	other.want(t, 200, `GET cluster?what=status {"ID":"`+id+`"}`)
	running := func() (names []string) {
		other.decode(t, `GET cluster?what=running_all {"kind":"copy-bck","show_active":true}`, &names)
		return names
	}
	if got := running(); !slices.Equal(got, []string{"copy-bck[" + id + "]"}) {
		t.Errorf("got the running jobs %q, want %s", got, id)
	}
	stop := `PUT cluster {"action":"stop","value":{"ID":"` + id + `"}}`
	reader.want(t, 403, stop)
	other.want(t, 200, stop)
	other.want(t, 200, stop)
	if failure, left := root.awaitJob(t, id, "copy-bck"), running(); failure == "" || len(left) > 0 {
		t.Errorf("after a stop: got the failure %q and the running jobs %q", failure, left)
	}
	s3.want(t, 200, "", `PATCH /v1/config {"jobs.bandwidth":null}`)

	for query, want := range map[string]string{"log&severity=info": " info ", "log&severity=warning&all=true": "\x1f\x8b", "node_status": `"requests":`} {
		reader.want(t, 403, "GET reverse/daemon?what="+query, "Ais-Node-Id", node)
		if got := root.want(t, 200, "GET reverse/daemon?what="+query, "Ais-Node-Id", node); !strings.Contains(string(got.body), want) {
			t.Errorf("%s: got %v, want %q in it", query, got, want)
		}
	}
}

// aistoreWritesDuringCopy writes to both buckets of a copy that its bandwidth holds up.
func aistoreWritesDuringCopy(t *testing.T, root aistoreClient, s3 *raw) {
	s3.makeBucket(t, "slow")
	root.want(t, 200, "PUT objects/slow/large?provider=ais "+strings.Repeat("x", 2<<20))
	root.want(t, 200, "PUT objects/slow/shared?provider=ais old")
	s3.want(t, 200, "", `PATCH /v1/config {"jobs.bandwidth":"1KiB"}`)
	start := func(to string) string {
		return string(root.want(t, 200, "POST buckets/slow?provider=ais&bck_to=ais/@%23/"+to+`/ {"action":"copy-bck","value":{"synchronize":true}}`).body)
	}
	kept := start("written")
	root.want(t, 200, "PUT objects/written/own?provider=ais 1")
	root.want(t, 200, "PUT objects/written/shared?provider=ais 1")
	first := start("repeated")
	root.want(t, 200, "PUT objects/slow/added?provider=ais 1")
	second := start("repeated")
	s3.want(t, 200, "", `PATCH /v1/config {"jobs.bandwidth":null}`)
	for _, id := range []string{kept, first, second} {
		if failure := root.awaitJob(t, id, "copy-bck"); failure != "" {
			t.Error(failure)
		}
	}
	root.wantBody(t, 200, "GET objects/written/own?provider=ais", "1")
	root.wantBody(t, 200, "GET objects/written/shared?provider=ais", "1")
	root.wantBody(t, 200, "GET objects/repeated/added?provider=ais", "1")
}

// aistoreRedirects reads as the SDK does, which drops its token at a redirect.
func aistoreRedirects(t *testing.T, c aistoreClient, home string) {
	for _, want := range [][]string{{home, c.url}, {home}} { // the trial, and a read after it
		var visited []string
		got, err := c.send(t, "GET objects/originals/open/a.jpg?provider=ais", "User-Agent", "ais/python/1.25.0")
		for err == nil && got.status == 307 && len(visited) < 3 {
			node, target, _ := strings.Cut(got.header.Get("Location"), "/v1/")
			visited = append(visited, node)
			got, err = aistoreClient{url: node, client: c.client}.send(t, "GET "+target, "User-Agent", "ais/python/1.25.0")
		}
		if err != nil || string(got.body) != "open/a.jpg" || !slices.Equal(visited, want) {
			t.Errorf("got %v, %v by way of %q, want the object by way of %q", got, err, visited, want)
		}
	}
}

// aistoreSDK runs the SDK itself, in a Python that has it.
func aistoreSDK(t *testing.T, python string, c aistoreClient) {
	cmd := exec.CommandContext(t.Context(), python, "testdata/aistore_sdk.py", c.url)
	cmd.Env = append(os.Environ(), "AIS_AUTHN_TOKEN="+c.token)
	if out, err := cmd.CombinedOutput(); err != nil {
		t.Fatalf("%v: %s", err, out)
	}
}
