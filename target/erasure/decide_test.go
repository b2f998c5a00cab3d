package erasure

import (
	"testing"

	"github.com/ais/ais"
)

// TestDecide has node 1 decide about a set of three shards that belong at nodes 1, 2 and 3.
func TestDecide(t *testing.T) {
	const nobody = ais.NodeID(0)
	for name, c := range map[string]struct {
		whole, damaged [4]uint32 // at nodes 1 to 4
		silent         []ais.NodeID
		want           todo
	}{
		"all in place":                         {whole: [4]uint32{1, 2, 4, 0}},
		"one is lost":                          {whole: [4]uint32{1, 0, 4, 0}, want: todo{lost: 2, gone: 2}},
		"another has the first that is there":  {whole: [4]uint32{0, 2, 4, 0}, want: todo{lost: 1, gone: 1, tell: 2}},
		"its holder is silent":                 {whole: [4]uint32{1, 0, 4, 0}, silent: []ais.NodeID{2}},
		"somebody else is silent":              {whole: [4]uint32{1, 0, 4, 0}, silent: []ais.NodeID{4}, want: todo{lost: 2, gone: 2}},
		"one is damaged":                       {whole: [4]uint32{1, 0, 4, 0}, damaged: [4]uint32{0, 2, 0, 0}, want: todo{lost: 2}},
		"the first one is damaged":             {whole: [4]uint32{0, 2, 4, 0}, damaged: [4]uint32{1, 0, 0, 0}, want: todo{lost: 1, tell: 2}},
		"all are damaged":                      {damaged: [4]uint32{1, 2, 4, 0}, want: todo{lost: 7}},
		"one belongs elsewhere":                {whole: [4]uint32{3, 0, 4, 0}, want: todo{move: 2}},
		"its holder is silent, and it is here": {whole: [4]uint32{3, 0, 4, 0}, silent: []ais.NodeID{2}},
		"its holder has it, too":               {whole: [4]uint32{3, 2, 4, 0}, want: todo{drop: 2}},
		"damaged, and its holder has it":       {whole: [4]uint32{1, 2, 4, 0}, damaged: [4]uint32{2, 0, 0, 0}, want: todo{drop: 2}},
		"a former holder has it":               {whole: [4]uint32{1, 0, 4, 2}},
		"two have it, and this one is first":   {whole: [4]uint32{3, 0, 4, 2}, want: todo{move: 2}},
		"nothing is left":                      {want: todo{lost: 7, gone: 7, tell: nobody}},
	} {
		y := &survey{missing: c.silent}
		for i := range c.whole {
			y.nodes = append(y.nodes, ais.NodeID(i+1))
			y.had = append(y.had, []had{{whole: c.whole[i], damaged: c.damaged[i]}})
		}
		if got := decide(1, []ais.NodeID{1, 2, 3}, y, 0); got != c.want {
			t.Errorf("%s: got %+v, want %+v", name, got, c.want)
		}
	}
}
