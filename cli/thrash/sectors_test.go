package thrash

import (
	"io"
	"strconv"
	"strings"
	"testing"

	"github.com/ais/ais/proxy/block/initiator"
)

// playSectors runs steps on sector 1, which holds write 1, and returns the verdict on the last one. The number in a
// step is a write or a node.
func playSectors(t *testing.T, steps string) (verdict Wrong) {
	t.Helper()
	var nodes absences
	s := newSectors(7, 2*chunkSectors, &nodes)
	s.wrote(1, 1, 1, nodes.now(), nil)
	var began uint64
	for step := range strings.SplitSeq(steps, ", ") {
		if verdict != "" {
			t.Fatalf("%s before the step %q", verdict, step)
		}
		step, overlaps := strings.CutPrefix(step, "overlapping ")
		if !overlaps {
			began = nodes.now()
		}
		verb, number, _ := strings.Cut(step, " ")
		n, _ := strconv.Atoi(number)
		switch verb {
		case "ack":
			s.wrote(1, 1, uint32(n), began, nil)
		case "ack-same-chunk":
			s.wrote(2, 1, uint32(n), began, nil)
		case "ack-next-chunk":
			s.wrote(chunkSectors, 1, uint32(n), began, nil)
		case "interrupt":
			s.wrote(1, 1, uint32(n), began, io.EOF)
		case "refuse":
			s.wrote(1, 1, uint32(n), began, &initiator.StatusError{})
		case "kill":
			nodes.beginFault(n)
		case "start":
			nodes.endFault(n)
		case "down", "alive", "settled":
			nodes.observe(n, began, verb != "down", verb == "settled")
		case "snapshot":
			s = s.clone()
		case "read":
			p := make([]byte, sectorSize)
			s.fill(p, 1, uint32(n))
			if v := s.check(p, 1, began); v != nil {
				verdict = v.Kind
			}
		default:
			t.Fatalf("unknown step %q", step)
		}
	}
	return verdict
}

func TestSectors(t *testing.T) {
	const hidden = "interrupt 2, kill 0, read 1, start 0, " // only node 0 can have write 2
	for _, c := range []struct {
		name, steps string
		want        Wrong
	}{
		{"acknowledged", "read 1", ""},
		{"interrupted and not stored", "interrupt 2, read 1", ""},
		{"interrupted and stored", "interrupt 2, read 2", ""},
		{"refused and stored", "refuse 2, read 2", ""},
		{"zeros instead of data", "kill 0, read 0", Lost},
		{"an older write", "kill 0, ack 2, read 1", Lost},
		{"vanishes after it was read", "interrupt 2, kill 0, read 2, read 1", Lost},
		{"discarded data that returns", "kill 0, ack 0, read 1", Resurrected},

		{"late from an absent node", hidden + "settled 0, read 2", ""},
		{"late from a node that was marked down", "interrupt 2, down 0, read 1, alive 0, read 2", ""},
		{"late discard", "interrupt 0, kill 0, read 1, start 0, read 0", ""},
		{"late in a snapshot", hidden + "snapshot, read 2", ""},
		{"late while the node catches up", hidden + "alive 0, read 1, read 2", ""},
		{"late after a map from before the return", hidden + "overlapping settled 0, read 1, read 2", ""},
		{"late and kept by a write to its chunk", hidden + "ack-same-chunk 3, read 2", ""},
		{"late during a write to its chunk", hidden + "ack-same-chunk 3, overlapping read 1, read 2", ""},
		{"late after a write to another chunk", hidden + "ack-next-chunk 3, read 1, read 2", ""},

		{"late with no node absent", "interrupt 2, read 1, read 2", Resurrected},
		{"late discard with no node absent", "interrupt 0, read 1, read 0", Lost},
		{"late although it got a status", "refuse 2, kill 0, read 1, start 0, read 2", Resurrected},
		{"late although missing before the absence", "interrupt 2, read 1, kill 0, read 1, start 0, read 2", Resurrected},
		{"late although missing after the absence", hidden + "settled 0, read 1, read 2", Resurrected},
		{"late although each node was present once", hidden + "settled 0, kill 1, read 1, start 1, read 2", Resurrected},
		{"late after a write to its sector", hidden + "ack 3, read 2", Lost},
		{"late after a write to its chunk", hidden + "ack-same-chunk 3, read 1, read 2", Resurrected},
		{"late after a newer interrupted write", hidden + "interrupt 3, read 3, read 2", Lost},
		{"late and gone again", hidden + "read 2, read 1", Lost},
		{"another write than the late one", hidden + "read 3", Resurrected},
	} {
		t.Run(c.name, func(t *testing.T) {
			if got := playSectors(t, c.steps); got != c.want {
				t.Errorf("%s: got %q, want %q", c.steps, got, c.want)
			}
		})
	}
}

func TestSectorWithTheContentOfAnother(t *testing.T) {
	var nodes absences
	s := newSectors(7, chunkSectors, &nodes)
	s.wrote(0, 4, 1, nodes.now(), nil)
	p := make([]byte, sectorSize)
	s.fill(p, 1, 1)
	if v := s.check(p, 2, nodes.now()); v == nil || v.Kind != WrongBytes {
		t.Errorf("got %v, want wrong bytes", v)
	}
}
