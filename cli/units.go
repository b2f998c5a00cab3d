package cli

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/ais/ais/internal/userinput"
)

// units is how byte counts are printed.
type units string

const (
	unitsIEC units = "iec" // 1.27MiB
	unitsSI  units = "si"  // 1.33MB
	unitsRaw units = "raw" // 1331691
)

// String, Set and Type make it a flag.
func (u *units) String() string { return string(*u) }
func (u *units) Type() string   { return "iec|si|raw" }
func (u *units) Set(s string) error {
	switch v := units(s); v {
	case unitsIEC, unitsSI, unitsRaw:
		*u = v
		return nil
	}
	return fmt.Errorf("%q: want iec, si or raw", s)
}

// size prints a byte count with at most two decimals and no blank: a column of a table is one word.
func (u units) size(n int64) string {
	base, suffix := 1024.0, "iB"
	switch u {
	case unitsRaw:
		return strconv.FormatInt(n, 10)
	case unitsSI:
		base, suffix = 1000, "B"
	}
	f, i := float64(n), -1
	for f >= base && i < len("KMGTPE")-1 {
		f /= base
		i++
	}
	if i < 0 {
		return strconv.FormatInt(n, 10) + "B"
	}
	digits := strconv.FormatFloat(f, 'f', 2, 64)
	digits = strings.TrimRight(strings.TrimRight(digits, "0"), ".")
	return digits + "KMGTPE"[i:i+1] + suffix
}

// bytesFlag makes a byte count a flag.
type bytesFlag struct{ n *int64 }

func (f bytesFlag) String() string {
	if f.n == nil {
		return ""
	}
	return unitsIEC.size(*f.n)
}
func (f bytesFlag) Type() string { return "size" }
func (f bytesFlag) Set(s string) (err error) {
	*f.n, err = userinput.Size(s)
	return err
}
