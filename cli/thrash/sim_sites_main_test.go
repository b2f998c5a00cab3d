//go:build simulation

package thrash

import (
	"context"
	"fmt"
	"os"
	"sync/atomic"
	"testing"
	"time"
)

const sitesVariable = "AIS_PLAY_SITES" // holds the story of a child process

// TestSimulatedSites plays AIS_SITES random stories of two sites, from AIS_SEED on.
func TestSimulatedSites(t *testing.T) {
	if text := os.Getenv(sitesVariable); text != "" {
		playSitesHere(t, text)
	}
	o := readOptions(t)
	if o.narrow() {
		return
	}
	for i := range uint64(number(t, "AIS_SITES", 0, 2)) {
		name := fmt.Sprint("sites-", o.seed+i)
		t.Run(name, func(t *testing.T) { playSitesApart(t, o, name, drawStory(o.seed+i)) })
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
		"ages":    "8 1 1 plain,current : write backup-east days days write write settle restore-east write write settle",
		"heir":    "9 1 1 ring : write settle backup-west rebuild-east settle restore-west settle days expire",
		"later": "7700082 3 1 ring,one,both,loop : write backup-east backup-west write restore-east resync days write resync settle " +
			"restore-east restore-west kill-west failover cut write expire resync write heal write settle write write",
	}
	o := readOptions(t)
	if o.story != "" {
		stories = map[string]string{"given": o.story}
	} else if o.narrow() {
		return
	}
	for name, text := range stories {
		t.Run(name, func(t *testing.T) { playSitesApart(t, o, "sites-"+name, text) })
	}
}

// playSitesApart runs a story in a new process, as playApart does with a schedule.
func playSitesApart(t *testing.T, options options, name, story string) {
	t.Parallel()
	o := options.ordersFor(name, 1)[0]
	r := child{test: "TestSimulatedSites", input: sitesVariable + "=" + story, seed: parseStory(story).seed, order: o}.run(t.Context())
	t.Logf("order %d: %v of CPU time, %d comparisons: %s", o, r.cpu.Round(100*time.Millisecond), r.Fired["comparison"], story)
	keepTrace(t, options.traces, name, r)
	if r.Failure == "" {
		return
	}
	dir, err := os.MkdirTemp("", "ais-sites-")
	must(err)
	keepTrace(t, dir, name, r)
	t.Errorf("%s\n%sThe log is in %s.\n%s", r.Failure, eventsOf(r), dir, howToRepeat(t, "AIS_STORY="+shellWord(story), o))
}

// playSitesHere runs a story in the child.
func playSitesHere(t *testing.T, text string) {
	s := parseStory(text)
	playInBubble(t, s.seed, func(ctx context.Context, progress *atomic.Int64) result { return playStory(ctx, s, progress) })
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
