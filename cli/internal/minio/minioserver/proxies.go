//go:build linux

package minioserver

import (
	"net/netip"
	"strings"
)

// noProxy is a value of net.trusted_proxies that no peer matches.
const noProxy = "0.0.0.0/32"

// proxyRanges turns Silo's list of addresses and networks into a value of net.trusted_proxies.
func proxyRanges(list string) string {
	ranges := strings.Fields(lowerList(list))
	for i, entry := range ranges {
		address, err := netip.ParseAddr(entry)
		switch {
		case err == nil:
			ranges[i] = netip.PrefixFrom(address, address.BitLen()).String()
		case entry == "none", entry == "off":
			ranges[i] = noProxy
		}
	}
	return strings.Join(ranges, ",")
}
