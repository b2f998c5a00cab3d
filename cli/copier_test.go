package cli

import (
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode"
)

const someETag = "0123456789abcdef0123456789abcdef"

// runAgainst runs a command against a server that misbehaves in ways that a real one cannot be made to.
func runAgainst(t *testing.T, server http.HandlerFunc, args ...string) (code int, stderr string) {
	mock := httptest.NewServer(server)
	defer mock.Close()
	s, _, errs := testSurroundings()
	s.Getenv = func(name string) string {
		return map[string]string{"AIS_ENDPOINT": mock.URL, "AIS_ACCESS_KEY": "key", "AIS_SECRET_KEY": "secret"}[name]
	}
	return Run(t.Context(), s, args), errs.String()
}

func writeFile(t *testing.T, path, text string) {
	if err := os.WriteFile(path, []byte(text), 0o666); err != nil {
		t.Error(err)
	}
}

func TestSyncChangesNothingAfterAPartialListing(t *testing.T) {
	dir := t.TempDir()
	writeFile(t, filepath.Join(dir, "z"), "only here")
	for _, args := range [][]string{{"s3://bucket", dir}, {dir, "s3://bucket"}, {"s3://bucket/a", "s3://other"}} {
		code, stderr := runAgainst(t, func(w http.ResponseWriter, r *http.Request) {
			switch {
			case r.Method != http.MethodGet:
				t.Errorf("%v: sent %s %s", args, r.Method, r.URL)
			case r.URL.Query().Has("after"):
				w.WriteHeader(http.StatusInternalServerError)
				_, _ = io.WriteString(w, `{"error":{"message":"internal error"}}`)
			default:
				_, _ = io.WriteString(w, `{"objects":[{"name":"a/b","size":1}],"next":"a/b"}`)
			}
		}, "sync", "--delete", args[0], args[1])
		if got := tree(t, dir); code != exitFailed || !strings.Contains(stderr, "nothing was changed") || fmt.Sprint(got) != "[z]" {
			t.Errorf("%v: exit %d, %q, files %v", args, code, stderr, got)
		}
	}
}

func TestMoveKeepsAnObjectThatWasReplaced(t *testing.T) {
	for _, to := range []string{"s3://bucket/new", filepath.Join(t.TempDir(), "new")} {
		code, stderr := runAgainst(t, func(w http.ResponseWriter, r *http.Request) {
			w.Header().Set("ETag", `"`+someETag+`"`)
			switch {
			case r.Method == http.MethodPut:
				_, _ = io.WriteString(w, "<CopyObjectResult><ETag>"+someETag+"</ETag></CopyObjectResult>")
			case r.Method == http.MethodDelete && r.Header.Get("If-Match") == `"`+someETag+`"`:
				w.WriteHeader(http.StatusPreconditionFailed)
				_, _ = io.WriteString(w, `{"error":{"message":"If-Match does not hold"}}`)
			}
		}, "mv", "s3://bucket/old", to)
		if code != exitFailed || !strings.Contains(stderr, "the source remains") {
			t.Errorf("to %s: exit %d, %q", to, code, stderr)
		}
	}
}

func TestMoveKeepsAFileThatChanged(t *testing.T) {
	file := filepath.Join(t.TempDir(), "log")
	writeFile(t, file, "one line")
	code, stderr := runAgainst(t, func(w http.ResponseWriter, r *http.Request) {
		_, _ = io.Copy(io.Discard, r.Body)
		writeFile(t, file+".new", "one line and another")
		if err := os.Rename(file+".new", file); err != nil {
			t.Error(err)
		}
		_, _ = io.WriteString(w, "{}")
	}, "mv", file, "s3://bucket/")
	if code != exitFailed || !strings.Contains(stderr, "changed during the upload") || !existsLocally(file) {
		t.Errorf("exit %d, %q, file exists: %v", code, stderr, existsLocally(file))
	}
}

func TestErrorsCarryNoControlCharacters(t *testing.T) {
	for _, args := range [][]string{{"cat", "bucket/\x1b[2J\n"}, {"rm", "bucket/\u009b", "bucket/\r"}, {"put", "\x1b\xff", "bucket"}, {"show", "cluster"}} {
		code, stderr := runAgainst(t, func(w http.ResponseWriter, _ *http.Request) {
			w.WriteHeader(http.StatusBadRequest)
			_, _ = io.WriteString(w, `{"error":{"message":"bad \u001b[2J\u009b"}}`)
		}, args...)
		if code != exitFailed || strings.ContainsFunc(stderr, func(r rune) bool { return r != '\n' && !unicode.IsPrint(r) || r == unicode.ReplacementChar }) {
			t.Errorf("%q: exit %d, %q", args, code, stderr)
		}
	}
}

func TestErrorsNameTheNextStep(t *testing.T) {
	for _, test := range []struct {
		args          string
		status        int
		message, want string
	}{
		{"cat data/h", http.StatusServiceUnavailable, "the node is unreachable", "check the nodes with 'ais show cluster'"},
		{"ls", http.StatusForbidden, "Access Denied", "this needs s3:ListAllMyBuckets"},
		{"bucket create data", http.StatusForbidden, "Access Denied", "this needs s3:CreateBucket"},
		{"bucket props data", http.StatusForbidden, "Access Denied", "no policy allows this request"},
	} {
		code, stderr := runAgainst(t, func(w http.ResponseWriter, _ *http.Request) {
			w.Header().Set("Retry-After", "0")
			w.WriteHeader(test.status)
			_, _ = fmt.Fprintf(w, `{"error":{"message":%q}}`, test.message)
		}, strings.Fields(test.args)...)
		if code != exitFailed || !strings.Contains(stderr, test.want) {
			t.Errorf("%s: exit %d, %q; want %q", test.args, code, stderr, test.want)
		}
	}
}

func TestBarKnowsTheTotalBeforeTheFirstUpload(t *testing.T) {
	dir := t.TempDir()
	for _, name := range []string{"a", "b", "c"} {
		writeFile(t, filepath.Join(dir, name), "12345")
	}
	b := &batch{bar: newProgressBar(io.Discard, unitsIEC, "")}
	defer b.bar.stop()
	r := &route{copier: &copier{}, from: place{path: dir}, to: place{location: location{bucket: "bucket"}}}
	var totals []int64
	err := r.queue(b, func(visit func(item) error) error { return r.scanSource(t.Context(), visit) }, func(transfer) error {
		totals = append(totals, b.bar.total.Load())
		return nil
	})
	if err != nil || fmt.Sprint(totals) != "[15 15 15]" {
		t.Errorf("totals %v, error %v; want 15 throughout", totals, err)
	}
}

func TestOperands(t *testing.T) {
	t.Chdir(t.TempDir())
	writeFile(t, "here", "")
	for args, want := range map[[2]string]string{
		{"one/a", "two/b"}:        "s3://one/a s3://two/b",
		{"one/a", "ais://two/b"}:  "one/a s3://two/b",
		{"S3://one/a", "two/b"}:   "s3://one/a two/b",
		{"./one", "two/b"}:        "./one s3://two/b",
		{"one/a", `C:\Data`}:      `s3://one/a C:\Data`,
		{"My Files", "two"}:       "My Files s3://two",
		{"here", "two"}:           "cannot tell",
		{"./a", "/b"}:             "both local",
		{"gs://one/a", "s3://to"}: "unknown scheme",
		{"s3://A", "."}:           "bucket name",
		{"", "s3://two"}:          "must not be empty",
	} {
		o, err := parseOperands(args[0], args[1])
		var from, to place
		if err == nil {
			from, to, err = o.resolve()
		}
		if got := fmt.Sprint(from, to); err == nil && got != want || err != nil && !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %s, %v; want %s", args, got, err, want)
		}
	}
}
