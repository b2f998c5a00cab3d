package main

import (
	"bytes"
	"crypto/md5"
	"fmt"
	"io"
	"math/rand/v2"
	"net/http"
	"os"
	"os/exec"
	"strconv"
	"testing"
	"time"

	"github.com/ais/ais/test/testport"
)

func TestMain(m *testing.M) {
	if os.Getenv("AIS_TEST_BARE") != "" {
		main()
	}
	os.Exit(m.Run())
}

// A floor means something only if the server really stores and returns the bytes.
func TestEveryNodeReturnsWhatWasStored(t *testing.T) {
	const nodes = 3
	port, dir := testport.Take(t, 10*nodes), t.TempDir()
	self, err := os.Executable()
	if err != nil {
		t.Fatal(err)
	}
	for i := range nodes {
		cmd := exec.CommandContext(t.Context(), self, "-port", strconv.Itoa(port), "-node", strconv.Itoa(i), "-nodes", "3", "-copies", "2")
		cmd.Dir, cmd.Env = dir, []string{"AIS_TEST_BARE=1"}
		if err := cmd.Start(); err != nil {
			t.Fatal(err)
		}
		t.Cleanup(func() { _ = cmd.Wait() }) // the end of the test has killed it
	}
	client := &http.Client{Transport: &http.Transport{}}
	call := func(node int, method, key string, body []byte) (*http.Response, []byte) {
		for tries := 0; ; tries++ {
			request, _ := http.NewRequest(method, fmt.Sprintf("http://127.0.0.1:%d/%s", port+10*node, key), bytes.NewReader(body))
			reply, err := client.Do(request)
			if err != nil && tries < 3000 { // the node is starting
				<-time.After(20 * time.Millisecond)
				continue
			} else if err != nil {
				t.Fatal(err)
			}
			got, err := io.ReadAll(reply.Body)
			if _ = reply.Body.Close(); err != nil {
				t.Fatal(err)
			}
			return reply, got
		}
	}
	total := 0
	for i, size := range []int{1, 4096, blockBytes + 1, pieceBytes, 2*pieceBytes + 5} {
		key, data := fmt.Sprint("key", i), make([]byte, size)
		_, _ = rand.NewChaCha8([32]byte{byte(i)}).Read(data)
		if reply, _ := call(i%nodes, "PUT", key, data); reply.Header.Get("ETag") != fmt.Sprintf(`"%x"`, md5.Sum(data)) {
			t.Errorf("%d bytes: got the ETag %s", size, reply.Header.Get("ETag"))
		}
		for node := range nodes {
			if _, got := call(node, "GET", key, nil); !bytes.Equal(got, data) {
				t.Errorf("%d bytes: node %d returns %d other bytes", size, node, len(got))
			}
		}
		total += size
	}
	if reply, _ := call(0, "GET", "absent", nil); reply.StatusCode != http.StatusNotFound {
		t.Errorf("got %s for an absent key", reply.Status)
	}
	files, _ := os.ReadDir(dir)
	stored := 0
	for _, f := range files {
		if info, err := f.Info(); err == nil {
			stored += int(info.Size())
		}
	}
	if stored != 2*total {
		t.Errorf("the files have %d bytes, want two copies of %d", stored, total)
	}
}
