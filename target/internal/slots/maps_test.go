package slots

import (
	"testing"

	"github.com/ais/ais/cmap"
)

func TestMapsOfOneVersionKeepTheirMemos(t *testing.T) {
	var ms memos
	first, second := cmap.New(1), cmap.New(1)
	kept := ms.of(first, 1)
	if ms.of(second, 1).Map() != second || ms.of(first, 1) != kept {
		t.Error("one map has replaced the memo of the other")
	}
}
