package slots

import (
	"testing"

	"github.com/ais/ais/cmap"
)

func TestMapsOfOneVersionKeepTheirMemos(t *testing.T) {
	var ms Memos
	first, second := cmap.New(1), cmap.New(1)
	kept := ms.Of(first, 1)
	if ms.Of(second, 1).Map() != second || ms.Of(first, 1) != kept {
		t.Error("one map has replaced the memo of the other")
	}
}
