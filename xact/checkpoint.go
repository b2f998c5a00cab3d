package xact

import (
	"encoding/json"
	"strings"

	"github.com/ais/ais"
)

// whyMax is how much of a reason is kept.
const whyMax = 500

// checkpointText is the form in which a checkpoint is kept; "" for one that says nothing.
func checkpointText(c Checkpoint) string {
	if c == (Checkpoint{}) {
		return ""
	}
	c.Why, c.First = cut(c.Why), cut(c.First)
	return mustJSON(c)
}

func mustJSON(checkpoint any) string {
	b, err := json.Marshal(checkpoint)
	if err != nil {
		panic(ais.Errorf(ais.Internal, "a checkpoint: %w", err))
	}
	return string(b)
}

// cut shortens a reason to what is kept of it.
func cut(why string) string {
	return strings.ToValidUTF8(why[:min(len(why), whyMax)], "")
}
