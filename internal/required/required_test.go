package required

import (
	"io"
	"strings"
	"testing"

	"github.com/ais/ais"
)

type parts struct {
	Name  string
	Open  func()
	Log   io.Writer
	Limit *int
}

func TestCheckNamesEachMissingPart(t *testing.T) {
	if err := Check(parts{}); !ais.IsKind(err, ais.Invalid) || !strings.HasSuffix(err.Error(), "parts lacks Open, Log, Limit") {
		t.Errorf("an empty configuration: got %v, want the three parts named", err)
	}
	if err := Check(parts{Open: func() {}, Log: io.Discard}, "Limit"); err != nil {
		t.Errorf("without an optional part: got %v, want nil", err)
	}
}
