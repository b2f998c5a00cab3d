//go:build simulation

package thrash

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"os"
	"os/exec"
	"regexp"
	"strconv"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais/internal/program/flow"
	"github.com/ais/ais/internal/testing/simulated"
)

const sitesVariable = "AIS_PLAY_SITES" // holds the story of a child process

// TestSimulatedSites plays AIS_SITES random stories of two sites, from AIS_SEED on.
func TestSimulatedSites(t *testing.T) {
	if text := os.Getenv(sitesVariable); text != "" {
		playSitesHere(t, text)
	}
	first := number(t, "AIS_SEED", 1)
	for seed := first; seed < first+number(t, "AIS_SITES", 2); seed++ {
		t.Run(strconv.Itoa(seed), func(t *testing.T) { playSitesApart(t, drawStory(uint64(seed))) })
	}
}

// TestSimulatedSiteStories plays what has once gone wrong, or the story in AIS_STORY.
func TestSimulatedSiteStories(t *testing.T) {
	stories := map[string]string{
		"restore": "1 1 1 both,plain,one,current : write settle backup-west write failover write settle restore-west",
		"outage":  "2 1 1 plain,one : write settle outage",
		"expiry":  "3 1 1 both,one,carried : write settle cut failover write keep days expire settle rebuild-west expire",
		"rings":   "4 1 1 ring,loop : write backup-east write settle restore-east days expire",
		"refill":  "5 1 1 ring : write settle backup-east failover keep-all settle days restore-east expire",
		"prune":   "7 1 1 both,ring : write settle backup-east write settle restore-east prune-east",
		"disks":   "6 1 3 both,one,current : write write settle backup-west write write write settle rewind-west",
	}
	if text := os.Getenv("AIS_STORY"); text != "" {
		stories = map[string]string{"given": text}
	}
	for name, text := range stories {
		t.Run(name, func(t *testing.T) { playSitesApart(t, text) })
	}
}

// playSitesApart runs a story in a new process, as playApart does with a schedule.
func playSitesApart(t *testing.T, story string) {
	t.Parallel()
	child := exec.CommandContext(t.Context(), os.Args[0], "-test.run=^TestSimulatedSites$", "-test.timeout="+hangsAfter.String())
	child.Env = append(os.Environ(), sitesVariable+"="+story, "GOMAXPROCS=1", "GOGC=300", "GODEBUG=tlsmlkem=0,madvdontneed=0,gcshrinkstackoff=1")
	out, err := child.CombinedOutput()
	log, encoded, _ := bytes.Cut(out, []byte("\n"+resultPrefix))
	encoded, _, _ = bytes.Cut(encoded, []byte("\n"))
	var r result
	if err != nil || json.Unmarshal(encoded, &r) != nil {
		r.Failure = fmt.Sprintf("crashed: %v: %s", err, regexp.MustCompile(`(?m)^(panic|fatal error): .*`).Find(log))
	}
	if state := child.ProcessState; state != nil {
		t.Logf("%v of CPU time, %d comparisons: %s", (state.UserTime() + state.SystemTime()).Round(100*time.Millisecond), r.Fired["comparison"], story)
	}
	if r.Failure == "" {
		return
	}
	file, err := os.CreateTemp("", "ais-sites-")
	must(err)
	_, err = file.Write(log)
	must(cmp.Or(err, file.Close()))
	events := regexp.MustCompile(`(?m)^.* == .*\n`).FindAllString(string(log), 1000)
	t.Errorf("%s\nthe log is in %s\n%s", r.Failure, file.Name(), strings.Join(events, ""))
}

// playSitesHere runs a story, prints its result, and ends the process with the nodes in it.
func playSitesHere(t *testing.T, text string) {
	must(simulated.WaitForMutexesDurably())
	new(fasthttp.ResponseHeader).Header() // starts a goroutine that ticks for ever, which must be outside the bubble
	done := make(chan result)
	var progress atomic.Int64
	go reportAndExit(done, &progress)
	synctest.Test(t, func(t *testing.T) {
		must(flow.Sleep(t.Context(), time.Until(time.Date(2030, 1, 1, 12, 0, 0, 0, time.UTC))))
		done <- playStory(t.Context(), parseStory(text), &progress)
		<-done // stops the clock, because the channel is from outside the bubble
	})
}

// storyFailure is the panic with which a story ends at its first violation.
type storyFailure string

func failStory(format string, args ...any) { panic(storyFailure(fmt.Sprintf(format, args...))) }

func playStory(ctx context.Context, s story, progress *atomic.Int64) (r result) {
	p := newTwoSites(ctx, s, progress)
	defer func() {
		r.Fired = map[string]int{"comparison": p.comparisons}
		switch failure := recover().(type) {
		case nil:
		case storyFailure:
			r.Failure = string(failure)
		default:
			panic(failure)
		}
	}()
	p.play()
	return r
}
