package cli

import (
	"context"
	"io"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"strings"
	"time"

	"github.com/rogpeppe/go-internal/testscript"

	"github.com/ais/ais/internal/auth"
)

// scriptS3 is `s3 METHOD PATH|URL BODY|@FILE [HEADER:VALUE...]`. It sends a request as another tool would and prints
// the reply's headers and body. A path is signed with the keys of the environment; a URL is sent as it is.
func scriptS3(ts *testscript.TestScript, neg bool, args []string) {
	if len(args) < 3 {
		ts.Fatalf("usage: s3 METHOD PATH|URL BODY|@FILE [HEADER:VALUE...]")
	}
	target, body := args[1], args[2]
	if file, ok := strings.CutPrefix(body, "@"); ok {
		body = ts.ReadFile(file)
	}
	sign := strings.HasPrefix(target, "/")
	if sign {
		target = ts.Getenv("AIS_ENDPOINT") + target
	}
	r, err := http.NewRequestWithContext(context.Background(), args[0], target, strings.NewReader(body))
	ts.Check(err)
	for _, h := range args[3:] {
		name, value, _ := strings.Cut(h, ":")
		r.Header.Set(name, value)
	}
	if sign {
		signer := auth.NewSigner(auth.Credential{AccessKey: ts.Getenv("AIS_ACCESS_KEY"), Secret: ts.Getenv("AIS_SECRET_KEY")}, "us-east-1")
		ts.Check(signer.SignHTTP(r, auth.UnsignedPayload, time.Now()))
	}
	resp, err := (&http.Transport{DisableKeepAlives: true}).RoundTrip(r)
	ts.Check(err)
	ts.Check(resp.Header.Write(ts.Stdout()))
	_, err = io.Copy(ts.Stdout(), resp.Body)
	ts.Check(err)
	ts.Check(resp.Body.Close())
	if (resp.StatusCode >= 300) != neg {
		ts.Fatalf("status %d", resp.StatusCode)
	}
}

// scriptCapture is `capture NAME REGEXP`. It sets a variable to the first group of the first match in the last output.
func scriptCapture(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) != 2 {
		ts.Fatalf("usage: capture NAME REGEXP")
	}
	match := regexp.MustCompile("(?m)" + args[1]).FindStringSubmatch(ts.ReadFile("stdout"))
	if len(match) < 2 {
		ts.Fatalf("no match for %s", args[1])
	}
	ts.Setenv(args[0], match[1])
}

// scriptFill is `fill FILE SIZE TEXT [UNIX-TIME]`. It repeats TEXT up to SIZE bytes.
func scriptFill(ts *testscript.TestScript, neg bool, args []string) {
	if neg || len(args) < 3 {
		ts.Fatalf("usage: fill FILE SIZE TEXT [UNIX-TIME]")
	}
	size, err := strconv.Atoi(args[1])
	ts.Check(err)
	ts.Check(os.WriteFile(ts.MkAbs(args[0]), []byte(strings.Repeat(args[2], size/len(args[2])+1)[:size]), 0o666))
	if len(args) > 3 {
		seconds, err := strconv.ParseInt(args[3], 10, 64)
		ts.Check(err)
		ts.Check(os.Chtimes(ts.MkAbs(args[0]), time.Time{}, time.Unix(seconds, 0)))
	}
}
