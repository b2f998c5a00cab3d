package feature

import (
	"strings"
	"testing"

	"github.com/ais/ais"
)

func TestRequireNamesTheStepThatIsMissing(t *testing.T) {
	if err := Require(Automatic, Automatic, "tagging"); err != nil {
		t.Errorf("at the feature's level: got %v, want nil", err)
	}
	err := Require(Automatic-1, Automatic, "tagging")
	if !ais.IsKind(err, ais.Unavailable) || !strings.Contains(err.Error(), "tagging is not available until every node is upgraded") {
		t.Errorf("below a level that rises by itself: got %v", err)
	}
	err = Require(Automatic, Newest, "tagging")
	if !ais.IsKind(err, ais.Precondition) || !strings.Contains(err.Error(), "ais cluster finalize") {
		t.Errorf("below a level that is held: got %v", err)
	}
}
