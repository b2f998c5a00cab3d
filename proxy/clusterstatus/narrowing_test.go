package clusterstatus

import (
	"strings"
	"testing"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/autocode"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/cmap/room"
	"github.com/ais/ais/target/tolerance"
	"github.com/ais/ais/test/nodetest"
)

// Four nodes of 100 GiB have sets of 2+2. Without one, the objects take three times their size on 300 GiB.
func TestWhetherNarrowedSetsFit(t *testing.T) {
	const gib = 1 << 30
	const kept = 25 * gib // for a backup, and so as good as free
	for name, c := range map[string]struct {
		objects, shards, other int64 // GiB in all
		fits                   bool
	}{
		"with room":                    {80, 160, 0, true},
		"only the shards would fit":    {120, 240, 0, false},
		"other buckets take the room":  {80, 160, 100, false},
		"the objects compress to half": {160, 160, 0, true},
	} {
		cluster := nodetest.New(t, 4)
		s := &survey{}
		for _, n := range cluster.Nodes {
			disk := ais.MountpathID(n.State.Self())
			cluster.Apply(control.NodeDisks{ID: n.State.Self(), Disks: []control.Disk{{ID: disk, SizeMiB: 100 << 10}}})
			s.nodes = append(s.nodes, surveyed{report: &NodeReport{Shards: &api.Shards{Bytes: c.shards * gib / 4},
				Mountpaths: []api.Mountpath{{ID: disk.String(), State: api.StateEnabled, Used: (c.shards+c.other)*gib/4 + kept, WaitingBytes: kept}}}})
		}
		view, d := cluster.Nodes[0].View(), control.Departure{Node: 4}
		load := s.loadWithout(view, d, false)
		load.takeOut(c.objects*gib, 2)
		free := load.part(room.Fit(autocode.Disks(view, d), control.Auto{}.Policy()).Bytes)
		if (load.rewritten <= free) != c.fits {
			t.Errorf("%s: %d GiB are rewritten, with room for %d; want them to fit: %v", name, load.rewritten/gib, free/gib, c.fits)
		}
	}
}

func TestTheStatusSaysWhatWideSetsWaitFor(t *testing.T) {
	for name, c := range map[string]struct {
		widest     int // of the sets
		held, free int64
		want       code
		says       string
	}{
		"narrow sets": {2, 0, 1, "", ""},
		"held":        {6, 1, 1, codeSetsTooWide, "begins at 1970-01-01 00:10:00"},
		"under way":   {6, 0, 50, codeSetsTooWide, "Vacuum rewrites them"},
		"no room":     {6, 0, 15, codeSetsDoNotFit, "stay as they are"},
	} {
		cluster := nodetest.New(t, 2)
		b := cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}}).Bucket
		cluster.Apply(control.AutoSet{Auto: control.Auto{Data: 2, Widest: 2, HeldUnix: c.held}})
		nodes := []api.Node{{Mountpaths: []api.Mountpath{{State: api.StateEnabled, Total: 100, Free: c.free, Reserved: 10}}}}
		var got note
		if notes := autoNotes(cluster.Nodes[0].View(), nodes, map[ais.BucketID]tolerance.Bucket{b.ID: {Widest: c.widest}}); len(notes) > 0 {
			got = notes[0]
		}
		if got.code != c.want || !strings.Contains(got.text, c.says) {
			t.Errorf("%s: got %+v, want %q with %q", name, got, c.want, c.says)
		}
	}
}

func TestALowToleranceNamesTheCommandThatEndsTheHold(t *testing.T) {
	cluster := nodetest.New(t, 2)
	b := cluster.Apply(control.BucketCreate{Bucket: ais.Bucket{Name: "photos", Policy: ais.PolicyAuto}}).Bucket
	for held, want := range []string{"ais show job", "ais start vacuum"} {
		cluster.Apply(control.AutoSet{Auto: control.Auto{Data: 2, Widest: 2, HeldUnix: int64(held)}})
		if got := lowNote(cluster.Nodes[0].View(), b, &tolerance.Bucket{Coded: true, Widest: 6}, true).steps[0].Command; got != want {
			t.Errorf("held %d: got the step %q, want %q", held, got, want)
		}
	}
}
