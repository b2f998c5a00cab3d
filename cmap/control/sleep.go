package control

import "time"

// spinUpMax is how long a sleeping disk may need for its first operation.
const spinUpMax = 20 * time.Second

// SpinUp returns how much longer a wait for a disk of the node may be, because it may have to spin up. That is 0 unless
// mountpath.sleep is on.
func (c *Config) SpinUp() time.Duration {
	if c.Get(MountpathSleep).Duration() == 0 {
		return 0
	}
	return spinUpMax
}

// SpinUp is the longest Config.SpinUp of any node.
func (v *View) SpinUp() time.Duration {
	longest := v.Config().SpinUp()
	for node, set := range v.set {
		if _, own := set[string(MountpathSleep)]; own && longest == 0 {
			longest = v.ConfigOf(node).SpinUp()
		}
	}
	return longest
}
