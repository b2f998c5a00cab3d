package control

import (
	"testing"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/feature"
)

func TestPlainDataIsForTheWholeFinalizedCluster(t *testing.T) {
	plain := map[string]string{"cluster.encrypt_data": "false"}
	if err := Check(ConfigSet{Node: testNode.String(), Values: plain}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("on one node: got %v, want a refusal", err)
	}
	v := scripted(t, 1)
	v.level = feature.PlainData - 1
	if err := CheckLevel(v, ConfigSet{Values: plain}); !ais.IsKind(err, ais.Precondition) {
		t.Errorf("during an upgrade: got %v, want a refusal", err)
	}
}
