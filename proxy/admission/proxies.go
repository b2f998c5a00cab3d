package admission

import (
	"log/slog"
	"net/netip"
	"sync/atomic"

	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/nodestate"
)

// TrustedProxies returns a function that gives the current net.trusted_proxies, parsed once per value.
func TrustedProxies(state *nodestate.State, log *slog.Logger) func() []netip.Prefix {
	type parsed struct {
		text   string
		ranges []netip.Prefix
	}
	var last atomic.Pointer[parsed]
	last.Store(&parsed{})
	return func() []netip.Prefix {
		text := state.Config().Get(control.NetTrustedProxies).Text()
		if p := last.Load(); p.text == text {
			return p.ranges
		}
		ranges, err := control.ParseTrustedProxies(text)
		if err != nil {
			log.Warn("invalid setting: no proxy is trusted", "key", control.NetTrustedProxies, "error", err)
		}
		last.Store(&parsed{text, ranges})
		return ranges
	}
}
