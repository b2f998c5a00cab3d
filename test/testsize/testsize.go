package testsize

import "os"

// Pick returns the value for the selected size.
func Pick[T any](small, full T) T {
	if os.Getenv("AIS_FULL") != "" || os.Getenv("AIS_LONG") != "" {
		return full
	}
	return small
}
