package inspect

import (
	"strings"
	"testing"
	"time"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/xact/job"
)

const period = 14 * 24 * time.Hour

var now = time.UnixMilli(1_800_000_000_000)

func ago(d time.Duration) int64 { return now.Add(-d).UnixMilli() }

func TestUrgency(t *testing.T) {
	for _, test := range []struct {
		what string
		disk job.Inspection
		want int
	}{
		{"an empty disk", job.Inspection{}, 0},
		{"just before half of the period", job.Inspection{Oldest: ago(period/2 - time.Millisecond)}, 0},
		{"half of the period", job.Inspection{Oldest: ago(period / 2)}, 50},
		{"overdue", job.Inspection{Oldest: ago(2 * period)}, 100},
		{"new damage", job.Inspection{Oldest: ago(time.Hour), Hurt: 1}, 200},
		{"remaining damage, too early", job.Inspection{Oldest: ago(time.Hour), Hurt: 1, HurtSince: ago(damageAgain - time.Millisecond)}, 0},
		{"remaining damage", job.Inspection{Oldest: ago(time.Hour), Hurt: 1, HurtSince: ago(damageAgain)}, 200},
	} {
		if got, reason := urgency(test.disk, period, now); got != test.want || (got == 0) != (reason == "") {
			t.Errorf("%s: got %d, %q, want %d", test.what, got, reason, test.want)
		}
	}
}

func TestPaceMeetsThePeriod(t *testing.T) {
	for _, test := range []struct {
		what  string
		disk  job.Inspection
		limit int64
		days  float64
	}{
		{"20 TB at the default limit", job.Inspection{Bytes: 20e12, Oldest: ago(period / 2)}, 32 << 20, 6.9},
		{"20 TB without a limit", job.Inspection{Bytes: 20e12, Oldest: ago(period / 2)}, 0, 5.6},
		{"4 TB need less than the limit", job.Inspection{Bytes: 4e12, Oldest: ago(period / 2)}, 32 << 20, 5.6},
		{"4 TB that are overdue", job.Inspection{Bytes: 4e12, Oldest: ago(period)}, 32 << 20, 1.4},
		{"4 TB with damage", job.Inspection{Bytes: 4e12, Oldest: ago(time.Hour), Hurt: 1}, 32 << 20, 1.4},
	} {
		days := float64(test.disk.Bytes) / float64(pace(test.disk, period, test.limit, now)) / 86400
		if days < test.days-0.05 || days > test.days+0.05 {
			t.Errorf("%s: a pass takes %.2f days, want %.1f", test.what, days, test.days)
		}
	}
}

func TestWarning(t *testing.T) {
	defaults := control.NewView().Config()
	for disk, want := range map[job.Inspection]string{
		{}:                                      "",
		{Bytes: 20e12, Oldest: ago(period / 2)}: "",
		{Bytes: 50e12, Oldest: ago(time.Hour)}:  "raise the bandwidth to at least 40MiB",
		{Bytes: 1 << 30, Oldest: ago(period + time.Hour)}: "behind",
	} {
		if got := Warning(disk, defaults, now); !strings.Contains(got, want) || (got == "") != (want == "") {
			t.Errorf("%+v: got %q, want %q", disk, got, want)
		}
	}
}
