package health

import (
	"fmt"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/cockroachdb/datadriven"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/disk"
)

// story is disks as a judge sees them. The judge steps four times a second; what it says happens at once.
type story struct {
	t     *testing.T
	now   ais.Instant
	judge *Judge
	cfg   Config
	disks []*fake
	lost  bool
	out   strings.Builder
}

// fake is a disk: how long it takes, what it gives, how much is done on it.
type fake struct {
	id    ais.MountpathID
	state State

	takes         time.Duration // a probe without a queue, which is sampleRequests requests
	hangs         bool
	queue         int64 // requests of others before each of a probe; they keep the disk busy
	counted       bool  // by the kernel
	stuck         int64 // an operation that does not end
	cached        bool  // quick operations go on while it hangs
	activity      disk.Activity
	fault         error
	read, written int64 // bytes a second of the traffic
	errors        int64 // minor faults a second of the traffic
	work          disk.Work

	probing bool
	began   ais.Instant
	probes  int
	draw    func() time.Duration // what the next probe takes; nil: as the last
}

const tick = ais.Instant(250 * time.Millisecond)

// TestStories runs testdata/stories: each file is a story. The commands are
//
//	disks count=N [slow=N] [probe=D] [limit=N] [out=D] [sleep=D] [auto] [counted]
//	                                        the disks 1 to N, all well: a probe takes 10 ms
//	run for=D                               lets time go by, and tells what happens
//	disk id=… [takes=D] [hangs|answers] [gives=ERROR] [reads=SIZE] [writes=SIZE] [errors=N] [queue=N] [cached] [stuck=0|1]
//	                                        all that follows; gives=nothing: it is well again
//	broken id=… by=ERROR                    one operation of the traffic fails so
//	operator id=… to=serving|off            an operator's word
//	stop for=D                              the process stands still, the disks do not
//	wake                                    as before a removal; tells how that stands
//	lose on|off                             verdicts have no effect
//	state                                   shows the disks, and how many probes there were since it was last shown
func TestStories(t *testing.T) {
	datadriven.Walk(t, "testdata/stories", func(t *testing.T, path string) {
		s := &story{t: t}
		datadriven.RunTest(t, path, func(t *testing.T, d *datadriven.TestData) string {
			s.t = t
			s.out.Reset()
			s.command(d)
			if s.out.Len() == 0 {
				return "ok"
			}
			return s.out.String()
		})
	})
}

func (s *story) command(d *datadriven.TestData) {
	switch d.Cmd {
	case "disks":
		s.begin(d)
	case "run":
		for end := s.now + ais.Instant(span(d, "for")); s.now < end; {
			s.tick()
		}
	case "disk":
		for _, f := range s.chosen(d) {
			f.change(d)
		}
	case "broken":
		for _, f := range s.chosen(d) {
			f.work.Major++
			f.work.Err = errorNamed(d, text(d, "by"))
		}
	case "operator":
		for _, f := range s.chosen(d) {
			f.state = map[string]State{"serving": Serving, "off": Off}[text(d, "to")]
		}
	case "stop":
		s.now += ais.Instant(span(d, "for"))
	case "wake":
		fmt.Fprintln(&s.out, [...]string{"awake", "waking", "hung"}[s.judge.Wake(s.now)])
	case "lose":
		s.lost = d.HasArg("on")
	case "state":
		for _, f := range s.disks {
			fmt.Fprintf(&s.out, "disk %d: %s, %d probes\n", f.id, [...]string{"serving", "faulty", "off", "paused"}[f.state], f.probes)
			f.probes = 0
		}
		if s.judge.Frozen(s.now) {
			s.out.WriteString("all hang\n")
		} else if s.judge.Stopped(s.now) {
			s.out.WriteString("all have stopped\n")
		}
	default:
		d.Fatalf(s.t, "unknown command")
	}
}

func (s *story) begin(d *datadriven.TestData) {
	count := 0
	s.cfg = Config{Probe: 5 * time.Second, ErrorLimit: 10, Slow: 10, AutoEnable: d.HasArg("auto")}
	d.ScanArgs(s.t, "count", &count)
	d.MaybeScanArgs(s.t, "slow", &s.cfg.Slow)
	d.MaybeScanArgs(s.t, "limit", &s.cfg.ErrorLimit)
	if d.HasArg("out") {
		s.cfg.OutAfter = span(d, "out")
	}
	if d.HasArg("sleep") {
		s.cfg.Sleep = span(d, "sleep")
		s.cfg.SpinUp = 20 * time.Second
	}
	if d.HasArg("probe") {
		s.cfg.Probe = span(d, "probe")
	}
	s.now, s.disks, s.judge = 0, nil, NewJudge(s.cfg)
	for i := range count {
		s.disks = append(s.disks, &fake{id: ais.MountpathID(i + 1), takes: 10 * time.Millisecond, counted: d.HasArg("counted")})
	}
}

func (f *fake) change(d *datadriven.TestData) {
	if d.HasArg("takes") {
		f.takes = span(d, "takes")
	}
	f.hangs = (f.hangs || d.HasArg("hangs")) && !d.HasArg("answers")
	f.cached = f.cached || d.HasArg("cached")
	if d.HasArg("gives") {
		f.fault = errorNamed(d, text(d, "gives"))
	}
	for key, to := range map[string]*int64{"reads": &f.read, "writes": &f.written, "errors": &f.errors, "queue": &f.queue, "stuck": &f.stuck} {
		if d.HasArg(key) {
			n, err := strconv.ParseInt(strings.TrimSuffix(text(d, key), "MiB"), 10, 64)
			if err != nil {
				panic(err)
			}
			if key == "reads" || key == "writes" {
				n <<= 20
			}
			*to = n
		}
	}
}

func (s *story) tick() {
	s.now += tick
	states := map[ais.MountpathID]State{}
	for _, f := range s.disks {
		states[f.id] = f.state
	}
	s.judge.Follow(s.now, states)
	for _, f := range s.disks {
		f.live()
		s.judge.Worked(s.now, f.id, f.work)
		s.judge.Pending(s.now, f.id, f.stuck)
		if f.counted {
			s.judge.Counted(s.now, f.id, f.activity)
		}
		if f.probing && !f.hangs && f.queue == 0 {
			s.judge.Advanced(s.now, f.id)
		}
		if f.probing && !f.hangs && s.now >= f.began+ais.Instant(f.result().Took) {
			f.probing = false
			f.activity.Requests += sampleRequests
			f.activity.Busy += f.takes
			s.judge.Probed(s.now, f.id, f.result())
		}
	}
	for _, v := range s.judge.Step(s.now) {
		f := s.disks[v.Disk-1]
		fmt.Fprintf(&s.out, "%7.2fs  disk %d %s: %v\n", time.Duration(s.now).Seconds(), v.Disk, v.Action, v.Reason)
		switch {
		case s.lost:
		case v.Action == Disable:
			f.state = Faulty
		case v.Action == Pause:
			f.state = Paused
		case v.Action == Enable:
			f.state = Serving
		}
	}
	for _, id := range s.judge.Probes(s.now) {
		f := s.disks[id-1]
		if f.probing {
			s.t.Fatalf("disk %d is probed twice at once", id)
		}
		f.probing, f.began = true, s.now
		f.probes++
		if f.draw != nil {
			f.takes = f.draw()
		}
	}
}

func (f *fake) result() Result {
	r := Result{Took: f.takes * time.Duration(1+f.queue), Err: f.fault}
	if f.fault != nil {
		r.Fault = disk.FaultOf(f.fault)
	}
	return r
}

// live is what the traffic does in a tick.
func (f *fake) live() {
	if f.state != Serving {
		return
	}
	const ticks = int64(ais.Instant(time.Second) / tick)
	if f.cached {
		f.work.Ended += 1600
		f.work.Timed += 100
		f.work.Spent += time.Millisecond
	}
	if f.queue > 0 {
		f.serveQueue()
	}
	if f.hangs {
		f.work.Begun = f.work.Ended + 10
		f.activity.Pending = 10
		return
	}
	f.work.Begun = f.work.Ended
	f.activity.Pending = f.queue
	f.work.Read += f.read / ticks
	f.work.Written += f.written / ticks
	f.work.Minor += f.errors / ticks
}

// serveQueue keeps the disk busy for a tick. If the kernel counts the requests, they come from another program.
func (f *fake) serveQueue() {
	each := f.takes / sampleRequests
	requests := int64(time.Duration(tick) / each)
	if f.counted {
		f.activity.Requests += requests
		f.activity.Busy += time.Duration(requests) * each
		return
	}
	f.work.Ended += requests
	f.work.Timed++
	f.work.Spent += time.Duration(f.queue) * each
}

func (s *story) chosen(d *datadriven.TestData) (all []*fake) {
	for _, arg := range d.CmdArgs {
		for _, v := range arg.Vals {
			if arg.Key == "id" {
				n, err := strconv.Atoi(v)
				if err != nil {
					d.Fatalf(s.t, "%v", err)
				}
				all = append(all, s.disks[n-1])
			}
		}
	}
	return all
}

func text(d *datadriven.TestData, key string) (v string) {
	for _, arg := range d.CmdArgs {
		if arg.Key == key && len(arg.Vals) == 1 {
			v = arg.Vals[0]
		}
	}
	return v
}

func span(d *datadriven.TestData, key string) time.Duration {
	span, err := time.ParseDuration(text(d, key))
	if err != nil {
		panic(err)
	}
	return span
}

func errorNamed(d *datadriven.TestData, name string) error {
	err, ok := map[string]error{"EIO": syscall.EIO, "EROFS": syscall.EROFS, "ENOSPC": syscall.ENOSPC, "ETIMEDOUT": syscall.ETIMEDOUT, "nothing": nil}[name]
	if !ok {
		panic(name)
	}
	return err
}
