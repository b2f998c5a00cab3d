package control

import (
	"strconv"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
)

// OtherUsers stands in a list of limits for everybody whom it does not name, except root.
const OtherUsers = "*"

// userBandwidthMin keeps the pauses of a paced transfer below the timeouts of clients, in bytes a second.
const userBandwidthMin = 100_000

// UserLimits returns the rates in LimitsUserRequests or LimitsUserBandwidth, by user name. 0 means no limit.
func (c *Config) UserLimits(name Name) map[string]int64 {
	limits, _ := parseUserLimits(name, c.Get(name).Text()) // it was validated when it was set
	return limits
}

func checkUserLimits(name Name) func(string) error {
	return func(text string) error {
		_, err := parseUserLimits(name, text)
		return err
	}
}

func parseUserLimits(name Name, text string) (map[string]int64, error) {
	limits := map[string]int64{}
	for field := range strings.FieldsSeq(text) {
		at := strings.LastIndexByte(field, '=') // a user name may contain one
		if at < 1 {
			return nil, ais.Errorf(ais.Invalid, "%.100q: want USER=RATE, or *=RATE for all users", field)
		}
		user, least, want := field[:at], int64(1), "a number of requests"
		rate, err := strconv.ParseInt(field[at+1:], 10, 64)
		if name == LimitsUserBandwidth {
			least, want = userBandwidthMin, "a size of at least 100KB"
			rate, err = userinput.Rate(field[at+1:])
		}
		if err != nil || rate != 0 && rate < least {
			return nil, ais.Errorf(ais.Invalid, "%.100q: want %s, or 0 for no limit", field, want)
		}
		if _, twice := limits[user]; twice {
			return nil, ais.Errorf(ais.Invalid, "user %.100q is listed twice", user)
		}
		limits[user] = rate
	}
	return limits, nil
}
