package keyring

import (
	"context"
	"slices"
	"strings"
	"testing"

	"github.com/ais/ais/cmap"
)

func TestALateAnswerDoesNotEndAChangeOfTheSecret(t *testing.T) {
	t.Parallel()
	late := answer{node: &cmap.Node{ID: 1, State: cmap.Alive}, err: context.DeadlineExceeded}
	for _, hasFormer := range []bool{true, false} {
		found := survey{hasFormer: hasFormer, answers: []answer{late}}.findings()
		warns := slices.ContainsFunc(found, func(f Finding) bool { return strings.Contains(f.Text, "former cluster secret") })
		if warns != hasFormer {
			t.Errorf("with a former secret: %t; got %v", hasFormer, found)
		}
	}
}
