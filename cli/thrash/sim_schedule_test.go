//go:build simulation

package thrash

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"
)

// schedule is one scenario. Any of its steps can be left out, because one that does not apply is skipped.
type schedule struct {
	shape shape
	steps []action
}

// shape is the cluster with which a scenario begins.
type shape struct {
	seed       uint64 // of the clients
	nodes      int    // that store objects; proxies are added until three can vote, unless it is 1
	disks      int    // of each
	policy     string
	versions   string // the policy of a second bucket with versions, or "none"
	outAfter   int    // seconds
	filled     int    // percent of the disks
	feed       bool   // a client follows the change feed
	pooled     bool   // those disks are in the capacity pool, and each node has a main disk too
	cold       bool   // it begins with cold coded data and tombstones
	aged       bool   // and their purge is agreed
	undo       bool   // it has a bucket with undo and snapshots
	zoned      bool   // its nodes are in three zones
	compressed bool   // its buckets are

	extents     bool   // clients store objects of several extents
	medium      bool   // and objects of 256 KiB to 4 MiB at the same moment
	parts       bool   // and objects in several parts
	ranges      bool   // the checks read ranges from anywhere
	locked      bool   // it has a bucket with object lock
	expiring    bool   // and one whose objects are due to expire
	unfinalized bool   // it begins at the level of the previous release
	settings    string // " NAME=VALUE" for each of drawnSettings that has not its usual value
}

// flags returns the features that a word in the first line of a schedule turns on.
func (c *shape) flags() map[string]*bool {
	return map[string]*bool{"pooled": &c.pooled, "cold": &c.cold, "aged": &c.aged, "undo": &c.undo, "zoned": &c.zoned, "compressed": &c.compressed,
		"extents": &c.extents, "medium": &c.medium, "parts": &c.parts, "ranges": &c.ranges, "locked": &c.locked, "expiring": &c.expiring,
		"unfinalized": &c.unfinalized}
}

// switches says which features a scenario has, by the names in the report of a search.
func (c shape) switches() map[string]bool {
	all := map[string]bool{"auto": c.policy == policyAuto, "sole": c.nodes == 1, "versions": c.versions != "none", "filled": c.filled > 0,
		"feed": c.feed, "kept": c.keepsFiles()}
	for name, on := range c.flags() {
		all[name] = *on
	}
	for _, s := range drawnSettings() {
		if s.name != copyTime {
			all[s.name] = c.setting(s.name) != byDefault
		}
	}
	return all
}

// exclusivePairs are those that no seed draws together.
func exclusivePairs() []string {
	return []string{"filled+sole", "pooled+sole", "sole+zoned", "filled+kept", "kept+pooled", "kept+zoned", // they need several nodes
		"filled+pooled", "extents+filled", "filled+medium", "filled+parts"} // they need the room
}

func (c shape) features() []string {
	switches := c.switches()
	return slices.DeleteFunc(sortedKeys(switches), func(name string) bool { return !switches[name] })
}

// action is one step. Most start a fault, which lasts until the step "end" with the same label.
type action struct {
	label      int
	kind       string
	node, disk int           // modulo those that there are
	variant    int           // 0 to 999; selects and seeds the details
	pause      time.Duration // afterwards
}

const (
	shapeFormat  = "cluster seed=%d nodes=%d disks=%d policy=%s versions=%s out_after=%ds filled=%d feed=%t"
	actionFormat = "%d %s node=%d disk=%d variant=%d then %s"
	endFormat    = "%d end then %s"
	kindEnd      = "end"

	policyAuto = "auto"
)

func (a action) String() string {
	if a.kind == kindEnd {
		return fmt.Sprintf(endFormat, a.label, a.pause)
	}
	return fmt.Sprintf(actionFormat, a.label, a.kind, a.node, a.disk, a.variant, a.pause)
}

func (s schedule) String() string {
	c := s.shape
	text := fmt.Sprintf(shapeFormat, c.seed, c.nodes, c.disks, c.policy, c.versions, c.outAfter, c.filled, c.feed)
	flags := c.flags()
	for _, name := range sortedKeys(flags) {
		if *flags[name] {
			text += " " + name
		}
	}
	text += c.settings + "\n"
	for _, a := range s.steps {
		text += a.String() + "\n"
	}
	return text
}

// parseSchedule reads what String writes. It ignores indentation, and comments from # on.
func parseSchedule(text string) (s schedule, err error) {
	for line := range strings.Lines(strings.TrimPrefix(text, "\ufeff")) {
		line, _, _ = strings.Cut(line, "#")
		line = strings.TrimSpace(line)
		switch {
		case line == "":
		case s.shape.nodes == 0:
			s.shape, err = parseShape(line)
		default:
			var a action
			a, err = parseAction(line)
			s.steps = append(s.steps, a)
		}
		if err != nil {
			return s, fmt.Errorf("%q: %w", line, err)
		}
	}
	if s.shape.nodes == 0 {
		return s, errors.New("the schedule is empty")
	}
	return s, nil
}

func parseShape(line string) (c shape, err error) {
	words := strings.Fields(line)
	fixed := min(len(strings.Fields(shapeFormat)), len(words))
	for _, word := range words[fixed:] {
		name, _, hasValue := strings.Cut(word, "=")
		switch {
		case c.flags()[word] != nil:
			*c.flags()[word] = true
		case hasValue && c.setting(name) != "":
			c.settings += " " + word
		default:
			return c, fmt.Errorf("%q is no feature or setting of a scenario", word)
		}
	}
	_, err = fmt.Sscanf(line, shapeFormat, &c.seed, &c.nodes, &c.disks, &c.policy, &c.versions, &c.outAfter, &c.filled, &c.feed)
	if err == nil && (c.nodes < 1 || c.nodes > nodesMax-2 || c.disks < 1) {
		err = fmt.Errorf("want 1 to %d nodes with at least one disk", nodesMax-2)
	}
	return c, err
}

func parseAction(line string) (a action, err error) {
	var pause string
	if _, err = fmt.Sscanf(line, endFormat, &a.label, &pause); err == nil {
		a.kind = kindEnd
	} else if _, err = fmt.Sscanf(line, actionFormat, &a.label, &a.kind, &a.node, &a.disk, &a.variant, &pause); err != nil {
		return a, err
	} else if kindNamed(a.kind) == nil || min(a.node, a.disk, a.variant) < 0 {
		return a, errors.New("unknown kind of step, or a negative number")
	}
	a.pause, err = time.ParseDuration(pause)
	return a, err
}
