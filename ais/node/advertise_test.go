package node

import "testing"

func TestAddressesBetweenNodes(t *testing.T) {
	for _, c := range []struct {
		name string
		cfg  Config
		want string
	}{
		{"one network", Config{Listen: "0.0.0.0:1", Cluster: "0.0.0.0:2", Advertise: "front"}, "front:2"},
		{"a separate network", Config{Listen: "0.0.0.0:1", Cluster: "0.0.0.0:2", Advertise: "front", ClusterAdvertise: "back"}, "back:2"},
		{"translated addresses", Config{Listen: "0.0.0.0:1", Cluster: "back:2", Advertise: "front"}, "front:2"},
		{"advertise repeats listen", Config{Listen: "front:1", Cluster: "back:2", Advertise: "front"}, "back:2"},
		{"likewise, on all interfaces", Config{Listen: "front:1", Cluster: ":2", Advertise: "front"}, "front:2"},
	} {
		got := c.cfg.advertisedToNodes(c.cfg.Cluster)
		if public := c.cfg.advertised(c.cfg.Listen); got != c.want || public != "front:1" {
			t.Errorf("%s: nodes use %s and clients %s, want %s and front:1", c.name, got, public, c.want)
		}
	}
}
