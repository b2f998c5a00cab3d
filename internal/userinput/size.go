package userinput

import (
	"fmt"
	"math"
	"strings"
)

// Size reads a number of bytes, such as 4096, 64MiB, 10G, 10Gi, "10 GB" or 1.1GiB, in any case.
// KB, MB, GB, TB, PB and EB are powers of 1000. KiB, Ki and K and the larger units of these three forms are
// powers of 1024. A fraction of a byte is dropped.
func Size(s string) (int64, error) {
	if err := checkUnsigned(s); err != nil {
		return 0, err
	}
	number, rest := cutNumber(strings.TrimSpace(s))
	name := strings.ToLower(strings.TrimSpace(rest))
	unit := sizeUnit(name)
	switch {
	case number != nil && strings.HasPrefix(rest, ","):
		return 0, commaError(s)
	case number != nil && (strings.Contains(name, "bit") || strings.HasSuffix(name, "bps")):
		return 0, fmt.Errorf("%.100q counts bits: divide by 8 and give bytes, such as 125MB for 1 Gbit", s)
	case number == nil || unit == 0:
		return 0, fmt.Errorf("%.100q is not a size: use a number of bytes with an optional unit, such as 4096, 64MiB or 10GB", s)
	case unit == 1 && !number.IsInt():
		return 0, fmt.Errorf("%.100q is not a whole number of bytes: add a unit, as in 1.5MiB", s)
	}
	n := scale(number, unit)
	switch {
	case !n.IsInt64() || n.Int64() == math.MaxInt64:
		return 0, fmt.Errorf("%.100q is too large: a size must be less than 8EiB", s)
	case n.Sign() == 0 && number.Sign() != 0: // 0 often means "no limit"
		return 0, fmt.Errorf("%.100q is less than one byte", s)
	}
	return n.Int64(), nil
}

// Rate reads bytes per second: a Size that may end in /s. It refuses Mb/s, which usually means bits.
func Rate(s string) (int64, error) {
	size, perSecond := strings.CutSuffix(strings.TrimSpace(s), "/s")
	if perSecond && strings.HasSuffix(size, "b") {
		return 0, fmt.Errorf("%.100q is ambiguous, b may mean bits: give bytes per second, such as 100MB/s", s)
	}
	return Size(size)
}

// sizeUnit returns the bytes in a unit, given in lower case, or 0 if the unit is unknown.
func sizeUnit(name string) int64 {
	switch name {
	case "", "b", "byte", "bytes":
		return 1
	}
	power := strings.IndexByte("kmgtpe", name[0]) + 1
	var base int64
	switch name[1:] {
	case "", "i", "ib":
		base = 1024
	case "b":
		base = 1000
	}
	if power == 0 || name == "e" { // 1e is more likely an unfinished exponent
		return 0
	}
	unit := int64(1)
	for range power {
		unit *= base
	}
	return unit
}
