package httpserver_test

import (
	"log/slog"
	"os"
	"runtime"
	"strings"
	"testing"

	"golang.org/x/sys/unix"

	"github.com/ais/ais/internal/httpserver"
)

func TestCertificateIsLoadedOnceItsKeyIsReadable(t *testing.T) {
	t.Chdir(t.TempDir())
	install := func(serial int64) {
		certificate, key := certified(t, serial)
		replace(t, "crt", certificate)
		replace(t, "key", key)
	}
	chmod := func(name string, mode os.FileMode) {
		if err := os.Chmod(name, mode); err != nil {
			t.Fatal(err)
		}
	}
	install(1)
	var log strings.Builder
	c, err := httpserver.OpenCertificate("crt", "key", slog.New(slog.NewTextHandler(&log, nil)))
	if err != nil {
		t.Fatal(err)
	}
	reload := func() {
		if os.Geteuid() == 0 { // root can read any file, so this thread opens them as another user
			runtime.LockOSThread()
			defer runtime.UnlockOSThread()
			if err := unix.Setfsuid(65534); err != nil {
				t.Fatal(err)
			}
			defer func() { _ = unix.Setfsuid(0) }()
		}
		c.Expiry()
	}
	install(2)
	chmod(".", 0o755)
	chmod("crt", 0o644)
	chmod("key", 0)
	reload()
	reload()
	if got := log.String(); strings.Count(got, "key: permission denied") != 1 || strings.Contains(got, "loaded a new") {
		t.Errorf("with an unreadable key: want one error, got\n%s", got)
	}
	chmod("key", 0o644)
	reload()
	if got := log.String(); !strings.Contains(got, "loaded a new certificate") {
		t.Errorf("after chmod: want the new certificate, got\n%s", got)
	}
}
