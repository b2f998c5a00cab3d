package control

import (
	"strings"

	"github.com/ais/ais"
)

// PreferredTargets returns the nodes in jobs.preferred_targets.
func (c *Config) PreferredTargets() []ais.NodeID {
	ids, _ := parseNodeList(c.Get(JobsPreferredTargets).Text()) // checked when it was set
	return ids
}

func checkNodeList(text string) error {
	_, err := parseNodeList(text)
	return err
}

func parseNodeList(text string) (ids []ais.NodeID, err error) {
	for _, word := range strings.Fields(strings.ReplaceAll(text, ",", " ")) {
		id, err := ais.ParseNodeID(word)
		if err != nil {
			return nil, ais.Errorf(ais.Invalid, "%.100q is not a full node id; 'ais show cluster' lists them", word)
		}
		ids = append(ids, id)
	}
	return ids, nil
}
