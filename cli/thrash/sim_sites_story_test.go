//go:build simulation

package thrash

import (
	"fmt"
	"math/rand/v2"
	"slices"
	"strings"
)

// story is a scenario of two sites. Its text is: seed, nodes at east, nodes at west, features, a colon, and the events.
type story struct {
	seed     uint64
	nodes    [2]int
	features []string // kinds of groups, "loop" and "carried"
	events   []string
}

func parseStory(text string) (s story) {
	head, events, _ := strings.Cut(text, ":")
	var features string
	_, err := fmt.Sscan(head, &s.seed, &s.nodes[east], &s.nodes[west], &features)
	must(err)
	s.features = strings.Split(features, ",")
	s.events = strings.Fields(events)
	return s
}

func (s story) has(feature string) bool { return slices.Contains(s.features, feature) }

// drawStory returns the text of a random story.
func drawStory(seed uint64) string {
	random := rand.New(rand.NewPCG(seed, 0x517e5))
	features := []string{"both", "plain", "one", "current", "ring"}
	random.Shuffle(len(features), func(i, k int) { features[i], features[k] = features[k], features[i] })
	features = features[:3]
	if random.IntN(2) == 0 {
		features = append(features, "carried")
	}
	if random.IntN(8) == 0 {
		features = append(features, "loop")
	}
	nodes := [2]int{1, 1}
	if random.IntN(4) == 0 {
		nodes[random.IntN(2)] = 3
	}
	left := map[string]int{"outage": 1, "days": 2, "rebuild": 1, "restore": 3} // they take long
	events := []string{"write", "backup-east", "backup-west"}
	for len(events) < 24 {
		kind := oneOf(random, "write", "write", "write", "write", "settle", "settle", "cut", "heal", "kill", "failover", "resync", "keep", "expire",
			"backup", "restore", "restore", "rebuild", "outage", "days")
		if count, limited := left[kind]; limited {
			if count == 0 {
				continue
			}
			left[kind]--
		}
		if slices.Contains([]string{"kill", "backup", "restore", "rebuild"}, kind) {
			kind += "-" + oneOf(random, siteNames[:]...)
		}
		events = append(events, kind)
	}
	return fmt.Sprint(seed, " ", nodes[east], " ", nodes[west], " ", strings.Join(features, ","), " : ", strings.Join(events, " "))
}
