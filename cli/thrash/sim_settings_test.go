//go:build simulation

package thrash

import (
	"math/rand/v2"
	"strings"
	"time"
)

const (
	// byDefault is the value of a setting that a scenario leaves alone.
	byDefault = "default"

	copyTime = "vacuum.copy_time"
	// copyTimeOver is longer than any value of that.
	copyTimeOver = 13 * time.Hour
)

// drawnSetting is a setting that a schedule can name in its first line.
type drawnSetting struct {
	name    string
	usual   string   // unless the schedule names it
	choices []string // of a seed; the small ones are scaled to disks of 64 MiB, and to scenarios of minutes
}

func drawnSettings() []drawnSetting {
	return []drawnSetting{
		{"ec.arrival_size", "192KiB", []string{byDefault, byDefault, "192KiB", "192KiB", "0"}},
		{"ec.idle", "5s", []string{byDefault, "5s", "5s", "1s"}},
		{"ec.rewrite_after", byDefault, []string{byDefault, "10s"}},
		{"ec.set_size", "1MiB", []string{byDefault, "1MiB"}},
		{"rebalance.compression", byDefault, []string{byDefault, byDefault, byDefault, "always"}},
		{copyTime, "0s", []string{byDefault, byDefault, "20s", "0s"}},
		{"vacuum.garbage", byDefault, []string{byDefault, byDefault, "10%"}},
	}
}

// drawSettings returns the value of shape.settings.
func drawSettings(random *rand.Rand) (words string) {
	for _, s := range drawnSettings() {
		if value := oneOf(random, s.choices...); value != s.usual {
			words += " " + s.name + "=" + value
		}
	}
	return words
}

// setting returns the value of one of drawnSettings, which may be byDefault.
func (c shape) setting(name string) (value string) {
	for _, s := range drawnSettings() {
		if s.name == name {
			value = s.usual
		}
	}
	for word := range strings.FieldsSeq(c.settings) {
		if given, ok := strings.CutPrefix(word, name+"="); ok {
			value = given
		}
	}
	return value
}

// changedSettings returns the names and values in turn of those that are not left alone.
func (c shape) changedSettings() (pairs []string) {
	for _, s := range drawnSettings() {
		if value := c.setting(s.name); value != byDefault {
			pairs = append(pairs, s.name, value)
		}
	}
	return pairs
}

// keepsFiles reports whether emptied volumes and freed shards stay for a backup.
func (c shape) keepsFiles() bool { return c.nodes == 1 && c.setting(copyTime) != "0s" }
