package control

import (
	"strconv"
	"time"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

const (
	undoDay = 24 * time.Hour
	undoMax = 3650 * undoDay
)

// ParseUndo reads the period of a bucket's undo, such as "7d". It returns 0 for "off".
func ParseUndo(text string) (time.Duration, error) { return parsePeriod("undo", text) }

func parsePeriod(property, text string) (time.Duration, error) {
	if userinput.Off(text) {
		return 0, nil
	}
	period, err := userinput.Duration(text)
	if err != nil {
		return 0, ais.Errorf(ais.Invalid, "%s: %w", property, err)
	}
	if period%time.Second != 0 || period > undoMax {
		return 0, ais.Errorf(ais.Invalid, "%s %q: want off, or whole seconds up to %s", property, text, FormatUndo(undoMax))
	}
	return period, nil
}

// FormatUndo is the reverse of ParseUndo. It returns "" for 0.
func FormatUndo(period time.Duration) string {
	switch {
	case period == 0:
		return ""
	case period%undoDay == 0:
		return strconv.FormatInt(int64(period/undoDay), 10) + "d"
	}
	return FormatDuration(period)
}
