package node

import (
	"fmt"
	"log/slog"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/disk"
	"github.com/ais/ais/internal/disk/disktest"
)

func TestLivenessPassesDuringAnIndexRebuild(t *testing.T) {
	t.Parallel()
	cfg := testConfig(t, t.TempDir())
	cfg.Mountpaths = cfg.Mountpaths[:1]
	r := start(t, cfg)
	_, err := r.client.CreateBucket(t.Context(), api.BucketCreate{Name: "kept"})
	mustSucceed(t, err)
	r.awaitTakeover()
	r.put("kept", "key", "content")
	r.stop()
	mustSucceed(t, os.RemoveAll(filepath.Join(cfg.Mountpaths[0], ".ais", "index")))

	m := realMachine()
	released := make(chan struct{})
	m.FS = disktest.NewFaulty(m.FS, func(op disk.Op) error {
		if op.Kind == disk.OpRead && strings.HasSuffix(op.Name, ".vol") {
			<-released
		}
		return nil
	})
	r = launch(t, cfg, Surroundings{Log: slog.New(slog.DiscardHandler), Machine: m, ProbedOnPublicPort: true})
	defer r.stop()
	release := sync.OnceFunc(func() { close(released) })
	defer release()
	client := &http.Client{Transport: &http.Transport{DisableKeepAlives: true}}
	await := func(path string, want int) {
		cacheEventually(t, path, func() error {
			reply, err := client.Get("http://" + cfg.Listen + path)
			if err == nil && finishReply(reply).StatusCode != want {
				err = fmt.Errorf("got %s, want %d", reply.Status, want)
			}
			return err
		})
	}
	await("/minio/health/live", http.StatusOK)
	await("/_healthz", http.StatusOK)
	await("/minio/health/ready", http.StatusServiceUnavailable)
	await("/kept/key", http.StatusServiceUnavailable)
	release()
	await("/minio/health/ready", http.StatusOK)
}
