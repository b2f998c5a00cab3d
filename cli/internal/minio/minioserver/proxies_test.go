//go:build linux

package minioserver

import "testing"

func TestProxyRanges(t *testing.T) {
	for list, want := range map[string]string{"10.0.0.1, 172.16.0.0/12 ::1": "10.0.0.1/32,172.16.0.0/12,::1/128", "None": noProxy} {
		if got := proxyRanges(list); got != want {
			t.Errorf("%q: got %q, want %q", list, got, want)
		}
	}
}
