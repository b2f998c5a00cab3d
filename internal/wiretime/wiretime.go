package wiretime

import "time"

// Of returns a time in UTC, or nil for 0, which stands for a time that is not set.
func Of(unixMilli int64) *time.Time {
	if unixMilli == 0 {
		return nil
	}
	return new(time.UnixMilli(unixMilli).UTC())
}
