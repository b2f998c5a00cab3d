package diskservice

import (
	"syscall"
	"testing"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/mountpath/health"
)

func TestOnlyAnAbsentDiskReturnsByItself(t *testing.T) {
	const device = "/dev/sdb"
	begin := time.Unix(1e9, 0)
	for name, c := range map[string]struct {
		failed, later sighting
		after         time.Duration
		want          bool
	}{
		"unmounted":           {sighting{absent: true, device: device}, sighting{absent: true, device: device}, time.Hour, true},
		"unplugged":           {sighting{device: device}, sighting{}, time.Second, true},
		"faulty":              {sighting{device: device}, sighting{device: device}, time.Second, false},
		"faulty, then pulled": {sighting{device: device}, sighting{}, time.Minute, false},
	} {
		var disk comeback
		disk.see(begin, sighting{serves: true, device: device})
		disk.see(begin, c.failed)
		disk.see(begin.Add(c.after), c.later)
		if got := disk.mayReturn(begin.Add(c.after)); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestADiskReturnsFiveTimesADay(t *testing.T) {
	begin := time.Unix(1e9, 0)
	var disk comeback
	for hour := range 25 {
		now := begin.Add(time.Duration(hour) * time.Hour)
		disk.see(now, sighting{absent: true})
		got := disk.mayReturn(now)
		if want := hour < 5 || hour == 24; got != want {
			t.Fatalf("hour %d: got %t, want %t", hour, got, want)
		}
		if got {
			disk.countReturn(now)
			disk.see(now, sighting{serves: true})
		}
	}
}

func TestAReadOnlyDiskIsDescribedByItsLastProbe(t *testing.T) {
	var disk comeback
	readOnly, writable := &api.Mount{ReadOnly: true}, &api.Mount{}
	for _, c := range []struct {
		step  string
		mount *api.Mount
		probe *health.Result
		want  string
	}{
		{"it turns read-only", readOnly, nil, "read-only"},
		{"the mount table hides that", writable, &health.Result{Err: syscall.EROFS}, "read-only"},
		{"it is unmounted", nil, &health.Result{Err: syscall.ENOENT}, "absent"},
		{"it is mounted again", writable, &health.Result{}, "well"},
		{"it fails in another way", writable, &health.Result{Err: syscall.EIO}, "input/output error"},
	} {
		m := api.Mountpath{Error: "write: read-only file system", Mount: c.mount}
		disk.probe = c.probe
		disk.describe(&m)
		got := m.Error
		switch {
		case m.Well:
			got = "well"
		case m.Absent:
			got = "absent"
		case m.ReadOnly():
			got = "read-only"
		}
		if got != c.want {
			t.Errorf("%s: got %q, want %q", c.step, got, c.want)
		}
	}
}

func TestAnAbsentDiskIsWellOnceItIsMounted(t *testing.T) {
	disk := comeback{probe: &health.Result{}}
	disk.see(time.Now(), sighting{absent: true})
	for _, c := range []struct {
		probe *health.Result
		well  bool
	}{{disk.probe, false}, {&health.Result{Err: syscall.ENOENT}, false}, {&health.Result{}, true}} {
		var m api.Mountpath
		disk.probe = c.probe
		if disk.describe(&m); m.Well != c.well {
			t.Errorf("after the probe %+v: got well %t, want %t", c.probe, m.Well, c.well)
		}
	}
}
