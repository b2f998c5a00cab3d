package integration

import (
	"bytes"
	"errors"
	"fmt"
	"math/rand/v2"
	"os"
	"path/filepath"
	"strings"
	"testing"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/test/testport"
)

// TestISCSIThroughABalancer uses libiscsi and QEMU against three nodes behind HAProxy.
func TestISCSIThroughABalancer(t *testing.T) {
	t.Parallel()
	c := startISCSICluster(t, 3)
	c.run(t, "CHAP and allowed initiators", c.checkAccessRules)
	c.run(t, "an ext4 image survives the death of the owner", c.checkImageSurvivesKill)
}

func (c *iscsiCluster) checkAccessRules(t *testing.T) {
	const allowed, stranger = "iqn.2026-01.com.example:allowed", "iqn.2026-01.com.example:stranger"
	d := c.create(api.DeviceCreate{Name: "locked", Size: 1 << 20, Initiators: []string{allowed}, CHAPUser: "host", CHAPSecret: "the-right-secret"})
	for _, login := range []struct{ initiator, credentials, want string }{
		{allowed, "host%the-right-secret@", "Vendor:AIS"},
		{allowed, "host%the-wrong-secret@", "Authentication failure"},
		{allowed, "guest%the-right-secret@", "Authentication failure"},
		{allowed, "", "Authentication failure"},
		{stranger, "host%the-right-secret@", "Authorization failure"},
	} {
		url := strings.Replace(d.URL, "//", "//"+login.credentials, 1)
		eventually(t, hangMax, "a login gets an answer", func() error {
			out, _ := iscsiProgram(t, "iscsi-inq", "-i", login.initiator, url).CombinedOutput() // the output tells the outcome
			if bytes.Contains(out, []byte(login.want)) {
				return nil
			}
			if bytes.Contains(out, []byte("Vendor:")) || bytes.Contains(out, []byte("Status:")) && !bytes.Contains(out, []byte("Service unavailable")) {
				t.Fatalf("%+v: got %s", login, out)
			}
			return fmt.Errorf("%+v: got %s", login, out) // no portal or owner was ready in time
		})
	}
	generated := c.call("POST", "", api.DeviceCreate{Name: "default", Size: 1 << 20})
	url := c.served("default").URL
	for credentials, want := range map[string]string{"": "Authentication failure", "default%" + generated.CHAPSecret + "@": "Vendor:AIS"} {
		eventually(t, hangMax, "a new device needs its generated secret", func() error {
			out, _ := iscsiProgram(t, "iscsi-inq", strings.Replace(url, "//", "//"+credentials, 1)).CombinedOutput() // as above
			if !bytes.Contains(out, []byte(want)) {
				return fmt.Errorf("got %s, want %s", out, want)
			}
			return nil
		})
	}
	for initiator, want := range map[string]bool{allowed: true, stranger: false} {
		out := runISCSIProgram(t, "iscsi-ls", "-i", initiator, "iscsi://"+c.portal)
		if strings.Contains(out, "Target:"+d.Target+" Portal:"+c.portal+",1") != want {
			t.Errorf("discovery as %s: got %q; the device should be listed: %t", initiator, out, want)
		}
	}
}

func TestISCSIDiscoveryNamesTheAdvertisedPortal(t *testing.T) {
	t.Parallel()
	c := &iscsiCluster{fleet: &fleet{t: t, whole: t, ids: map[*node]string{}}, portal: "service.test:3260"}
	port := testport.Take(t, 2)
	own := fmt.Sprint("127.0.0.1:", port)
	c.layOut("--iscsi-portal", own, "--iscsi-access", fmt.Sprint("127.0.0.1:", port+1), "--iscsi-advertise", c.portal).start()
	c.know()
	d := c.create(api.DeviceCreate{Name: "disk", Size: 1 << 20}) // checks its URL
	discover := func(want string) {
		if out := runISCSIProgram(t, "iscsi-ls", "iscsi://"+own); !strings.Contains(out, "Target:"+d.Target+" Portal:"+want+",1") {
			t.Errorf("got %q, want the portal %s", out, want)
		}
	}
	discover(c.portal)
	c.set(map[string]string{"block.portal": "balancer.test:3260"})
	discover("balancer.test:3260")
}

const ext4ImageSize = 96 << 20

// makeExt4Image returns a file system image that is about half full of random files.
func makeExt4Image(t *testing.T) string {
	files, image := t.TempDir(), filepath.Join(t.TempDir(), "image")
	random := rand.NewChaCha8([32]byte{})
	for i := range 200 {
		content := make([]byte, random.Uint64()%(480<<10))
		_, _ = random.Read(content) // it never fails
		if err := os.WriteFile(filepath.Join(files, fmt.Sprint("file", i)), content, 0o644); err != nil {
			t.Fatal(err)
		}
	}
	runISCSIProgram(t, "mke2fs", "-q", "-t", "ext4", "-d", files, image, fmt.Sprint(ext4ImageSize>>10, "k"))
	return image
}

func (c *iscsiCluster) checkImageSurvivesKill(t *testing.T) {
	image, copied := makeExt4Image(t), filepath.Join(t.TempDir(), "copied")
	// On a busy machine the copy may end before the kill. That proves nothing, so it is repeated.
	var d api.Device
	for attempt, interrupted := 0, false; !interrupted; attempt++ {
		if attempt == 5 {
			t.Fatal("no copy was interrupted")
		}
		d = c.create(api.DeviceCreate{Name: fmt.Sprint("vm", attempt), Size: ext4ImageSize})
		interrupted = c.copyAndKillOwner(t, image, d)
	}
	runISCSIProgram(t, "qemu-img", "convert", "-f", "raw", "-O", "raw", d.URL, copied)
	if sourceText(t, copied) != sourceText(t, image) {
		t.Error("the image came back changed")
	}
	runISCSIProgram(t, "e2fsck", "-f", "-n", copied)
}

// copyAndKillOwner reports whether another node took over part of the copy. If so, the owner stays dead.
func (c *iscsiCluster) copyAndKillOwner(t *testing.T, image string, d api.Device) bool {
	written := func(nodes ...*node) float64 {
		return sumSeries(nodes, "ais_block_bytes_total", `class="write"`, `device="`+d.Name+`"`)
	}
	var out bytes.Buffer
	convert := iscsiProgram(t, "qemu-img", "convert", "-n", "-W", "-f", "raw", "-O", "raw", image, d.URL)
	convert.Stdout, convert.Stderr = &out, &out
	if err := convert.Start(); err != nil {
		t.Fatal(err)
	}
	ended := make(chan error, 1)
	go func() { ended <- convert.Wait() }()
	owner := c.byID(d.Owner)
	eventually(t, hangMax, "the owner has acknowledged part of the image", func() error {
		if len(ended) == 0 && written(owner) < 8<<20 {
			return errors.New("it has not")
		}
		return nil
	})
	owner.kill()
	if err := <-ended; err != nil {
		t.Fatalf("qemu-img convert: %v\n%s", err, &out)
	}
	if written(c.up()...) > 0 {
		return true
	}
	owner.start()
	c.agree(agreeMax)
	c.awaitSettled(agreeMax)
	return false
}
