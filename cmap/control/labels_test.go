package control

import (
	"testing"

	"github.com/ais/ais/cmap/feature"
)

func TestLabelsWaitForEveryNode(t *testing.T) {
	mixed := &View{level: feature.Labels - 1}
	for _, labels := range []*Labels{nil, {}} {
		for _, c := range []Command{UserPut{User{Labels: labels}}, GroupPut{Group{Labels: labels}}, PolicyPut{PolicyDocument{Labels: labels}}} {
			if err := CheckLevel(mixed, c); (err != nil) != (labels != nil) {
				t.Errorf("%s with the labels %v: got %v", c.Kind(), labels, err)
			}
		}
	}
}
