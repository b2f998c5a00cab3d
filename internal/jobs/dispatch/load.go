package dispatch

import (
	"os"
	"runtime"
	"strconv"
	"strings"
)

// load returns the load average per core, or 0 if the system does not report it.
func load() float64 {
	text, err := os.ReadFile("/proc/loadavg")
	if err != nil {
		return 0
	}
	first, _, _ := strings.Cut(string(text), " ")
	running, err := strconv.ParseFloat(first, 64)
	if err != nil {
		return 0
	}
	return running / float64(runtime.NumCPU())
}
