package client_test

import (
	"context"
	"errors"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testport"
)

// TestMain gives the examples a real node. It is a separate process, so that even the tests of this package import no
// server code: `go mod tidy` in a user's module follows their imports.
func TestMain(m *testing.M) {
	if err := runWithNode(m); err != nil {
		fmt.Fprintln(os.Stderr, err)
		os.Exit(1)
	}
}

func runWithNode(m *testing.M) error {
	ctx, cancel := context.WithTimeout(context.Background(), 30*time.Minute)
	defer cancel()
	dir, err := os.MkdirTemp("", "ais-client-")
	if err != nil {
		return err
	}
	defer func() { _ = os.RemoveAll(dir) }()
	program, err := findOrBuild(ctx, dir)
	if err != nil {
		return err
	}
	port, release, err := testport.Reserve(10)
	if err != nil {
		return err
	}
	defer release()
	o := client.Options{Endpoint: "http://127.0.0.1:" + strconv.Itoa(port), AccessKey: "EXAMPLEACCESSKEY", Secret: "example-secret-key"}
	if err := errors.Join(os.Setenv("AIS_ENDPOINT", o.Endpoint), os.Setenv("AIS_ACCESS_KEY", o.AccessKey), os.Setenv("AIS_SECRET_KEY", o.Secret)); err != nil {
		return err
	}

	var log strings.Builder
	node := exec.CommandContext(ctx, program, "node", "--dir", filepath.Join(dir, "node"), "--listen", strings.TrimPrefix(o.Endpoint, "http://"))
	node.Env, node.Stderr = []string{"AIS_ROOT_ACCESS_KEY=" + o.AccessKey, "AIS_ROOT_SECRET_KEY=" + o.Secret}, &log
	if err := node.Start(); err != nil {
		return err
	}
	ended := make(chan error, 1)
	go func() {
		ended <- node.Wait()
		cancel()
	}()
	if err = awaitWritable(ctx, o); err == nil && m.Run() != 0 {
		err = errors.New("tests failed")
	}
	cancel()
	if exit := <-ended; err != nil {
		return fmt.Errorf("%w; the node ended with %w, its log:\n%s", err, exit, &log)
	}
	return nil
}

// findOrBuild returns the binary in AIS_BIN, or else builds one in dir.
func findOrBuild(ctx context.Context, dir string) (string, error) {
	program := os.Getenv("AIS_BIN")
	if program != "" {
		return program, nil
	}
	program = filepath.Join(dir, "ais")
	out, err := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", program, "../../cmd/ais").CombinedOutput()
	if err != nil {
		return "", fmt.Errorf("build ais: %w\n%s", err, out)
	}
	return program, nil
}

// awaitWritable creates the bucket "examples", and returns once it takes objects.
func awaitWritable(ctx context.Context, o client.Options) error {
	c, err := client.New(o)
	if err != nil {
		return err
	}
	defer c.Close()
	retry := time.NewTicker(50 * time.Millisecond)
	defer retry.Stop()
	for {
		if _, err = c.CreateBucket(ctx, client.BucketCreate{Name: "examples"}); err == nil || ais.IsKind(err, ais.Exists) {
			_, err = c.Put(ctx, "examples", "ready", nil, 0, nil)
		}
		if err == nil || ctx.Err() != nil {
			return err
		}
		<-retry.C
	}
}
