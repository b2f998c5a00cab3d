package control

import (
	"testing"

	"github.com/ais/ais"
)

func TestPlainDataIsForTheWholeCluster(t *testing.T) {
	plain := map[string]string{"cluster.encrypt_data": "false"}
	if err := Check(ConfigSet{Node: testNode.String(), Values: plain}); !ais.IsKind(err, ais.Invalid) {
		t.Errorf("on one node: got %v, want a refusal", err)
	}
}
