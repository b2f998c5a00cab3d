package jobsim

import (
	"bytes"
	"os"
	"strconv"
	"strings"
	"testing"
	"time"
)

// seedsVariable is how many seeds each scenario is run with.
const seedsVariable = "AIS_DRILL_SEEDS"

func TestScenarios(t *testing.T) {
	seeds := 6
	if s := os.Getenv(seedsVariable); s != "" {
		var err error
		if seeds, err = strconv.Atoi(s); err != nil {
			t.Fatalf("%s=%q: want a number", seedsVariable, s)
		}
	}
	for _, name := range Scenarios() {
		t.Run(name, func(t *testing.T) {
			for seed := range seeds {
				var out bytes.Buffer
				if err := Run(t.Context(), Options{Seed: uint64(seed), Scenario: name}, &out); err != nil {
					t.Fatalf("ais sim --scenario %s --seed %d: %v\n%s", name, seed, err, out.String())
				}
			}
		})
	}
}

// TestAHungRunnerIsRefused: it goes on with an old token when it awakes, and the homes let nothing of it through.
func TestAHungRunnerIsRefused(t *testing.T) {
	refused := 0
	for seed := range 8 {
		var out, again bytes.Buffer
		o := Options{Seed: uint64(seed), Scenario: "runner-hung", Faults: []string{"hang@75%/8s"}}
		if err := Run(t.Context(), o, &out); err != nil {
			t.Fatalf("seed %d: %v\n%s", seed, err, out.String())
		}
		if err := Run(t.Context(), o, &again); err != nil || out.String() != again.String() {
			t.Fatalf("seed %d gives another run the second time: %v", seed, err)
		}
		if !strings.Contains(out.String(), ", 0 writes") {
			refused++
		}
		if !strings.Contains(out.String(), "from 6") && !strings.Contains(out.String(), "from 7") {
			t.Errorf("seed %d: nobody went on near 75%%:\n%s", seed, out.String())
		}
	}
	if refused == 0 {
		t.Error("in no run did the old runner try to write: this shows nothing")
	}
}

func TestParseFault(t *testing.T) {
	for text, want := range map[string]Fault{
		"lose":            {Kind: "lose", At: -1, Probability: 1, For: faultFor},
		"hang@75%*0.5/3s": {Kind: "hang", At: 0.75, Probability: 0.5, For: 3 * time.Second},
		"primary@0%":      {Kind: "primary", At: 0, Probability: 1, For: faultFor},
		"fail/1m":         {Kind: "fail", At: -1, Probability: 1, For: time.Minute},
	} {
		if got, err := ParseFault(text); err != nil || got != want {
			t.Errorf("%s: got %+v, %v, want %+v", text, got, err, want)
		}
	}
	for _, text := range []string{"", "burn", "lose@", "lose@50", "lose@100%", "lose*2", "hang/x", "hang/-1s"} {
		if got, err := ParseFault(text); err == nil {
			t.Errorf("%q: got %+v, want it refused", text, got)
		}
	}
}

func TestScenariosOfRealKinds(t *testing.T) {
	for scenario, want := range map[string][]string{
		"worker-lost":  {"ec client-1: node", "at 50%", "ec client-1: completed"},
		"vacuum-stuck": {"stalls, with auto-1 at 75%", "restarts its part of auto-1", "vacuum auto-1: completed"},
	} {
		var out bytes.Buffer
		if err := Run(t.Context(), Options{Seed: 1, Scenario: scenario}, &out); err != nil {
			t.Fatal(err)
		}
		for _, line := range want {
			if !strings.Contains(out.String(), line) {
				t.Errorf("%s lacks %q:\n%s", scenario, line, out.String())
			}
		}
	}
}
