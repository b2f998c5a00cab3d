package control

import "testing"

func TestBadUserLimitsAreRefused(t *testing.T) {
	for name, values := range map[Name][]string{LimitsUserRequests: {"100", "=1", "a=", "a=-1", "a=1MB", "a=1 a=2"}, LimitsUserBandwidth: {"a=10", "a=fast", "a=10Mb/s"}} {
		for _, value := range values {
			if Check(ConfigSet{Values: map[string]string{string(name): value}}) == nil {
				t.Errorf("%s=%s is accepted", name, value)
			}
		}
	}
}
