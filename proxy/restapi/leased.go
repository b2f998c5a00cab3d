package restapi

import (
	"context"
	"crypto/rand"
	"net/http"
	"slices"
	"sync"
	"time"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/flow"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// NewXactionID draws the id of a job: nine letters.
func NewXactionID() string {
	const letters = "ABCDEFGHIJKLMNOPQRSTUVWXYZabcdefghijklmnopqrstuvwxyz"
	id := make([]byte, 0, 9)
	for len(id) < cap(id) {
		var drawn [16]byte
		_, _ = rand.Read(drawn[:]) // it never fails
		for _, b := range drawn {
			if int(b) < 4*len(letters) && len(id) < cap(id) { // so that each is as likely
				id = append(id, letters[int(b)%len(letters)])
			}
		}
	}
	return string(id)
}

// startLeased puts a job of any kind into the register. That there is one of the same key is no error: it is the answer.
func (h *Handler) startLeased(w http.ResponseWriter, r *http.Request, in *api.XactionStart) error {
	auditDryRun(r, in.DryRun)
	disks := func(id ais.NodeID) ([]ais.MountpathID, bool) {
		ctx, cancel := context.WithTimeout(r.Context(), askMax)
		defer cancel()
		ask := DisksInService
		if in.Kind == xact.EC {
			ask = DisksForShards
		}
		disks, err := ask(ctx, h.config.Peers, id)
		return disks, err == nil && len(disks) > 0 // a node that is starting has none yet
	}
	x, err := xact.New(h.config.State.View(), xact.Request{Kind: in.Kind, Key: in.Key, Bucket: in.Bucket, Parameters: in.Parameters, Disks: disks},
		NewXactionID(), askedOf(r).at.UnixMilli())
	if err != nil {
		return err
	}
	if err := allowJob(askedOf(r).caller, h.config.State.View(), x); err != nil {
		return err
	}
	recordStarter(askedOf(r).caller, h.config.State.View(), x)
	if err := admitRemoval(askedOf(r).caller, h.config.State.View(), x); err != nil {
		return err
	}
	tracker := trackerOf(x.Kind)
	if in.DryRun {
		if m := h.config.State.View().Map(); tracker != nil && tracker.DryRun {
			return answer(w, http.StatusOK, h.plan(r.Context(), m, m))
		}
		return ais.NounErrorf(ais.Invalid, control.NounXaction, "%s does not support a dry run", in.Kind)
	}
	var result control.Result
	if tracker != nil && tracker.Begin != nil {
		result.Xaction, err = tracker.Begin(r.Context(), h.config.State, x)
	} else {
		_, result, err = h.config.State.Propose(r.Context(), control.XactionCreate{Xaction: *x})
	}
	status := http.StatusCreated
	if ais.IsKind(err, ais.Exists) && result.Xaction != nil {
		if !xact.Same(result.Xaction, x) {
			return ais.NounErrorf(ais.Exists, control.NounXaction, "the idempotency key %.100q was used for another job: %s", in.Key, result.Xaction.ID)
		}
		status, err = http.StatusOK, nil
	}
	if err != nil {
		return err
	}
	out, err := h.xactionNamed(r.Context(), result.Xaction.ID, time.Now())
	if err != nil {
		return err
	}
	if b, ok := h.config.State.View().Bucket(in.Bucket); ok && in.Kind == xact.EC {
		warn(w, policyLimits(h.config.State.View(), b)...)
	}
	warn(w, h.hiddenKeys(r.Context(), askedOf(r).caller, x)...)
	return answer(w, status, out)
}

// askRunners asks the runners of jobs how these fare.
func (h *Handler) askRunners(ctx context.Context, all []*control.Xaction) map[job.Pass]xact.Report {
	var nodes []ais.NodeID
	for _, x := range all {
		if x.Node != 0 && !x.State.Finished() && !slices.Contains(nodes, x.Node) {
			nodes = append(nodes, x.Node)
		}
	}
	reports := map[job.Pass]xact.Report{}
	if len(nodes) == 0 {
		return reports
	}
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	var mu sync.Mutex
	flow.All(asksIn, nodes, func(_ int, id ais.NodeID) {
		told, err := h.config.Jobs.Reports(ctx, id)
		if err != nil {
			return // what the register has is shown
		}
		mu.Lock()
		defer mu.Unlock()
		for _, r := range told {
			reports[job.Pass{Job: r.ID, Token: r.Token}] = r
		}
	})
	return reports
}

// addLeased puts into a job what its runner says, or the register where it has none, and what follows from that.
func addLeased(out *api.Xaction, x *control.Xaction, reports map[job.Pass]xact.Report, now time.Time) {
	p, c := x.Progress, xact.CheckpointOf(x)
	if r, ok := reports[job.Pass{Job: x.ID, Token: x.Token}]; ok && !x.State.Finished() {
		p, c.Left, c.First, out.Waiting = r.Progress, r.Left, r.First, r.Why
	}
	out.Objects, out.Bytes, out.ObjectsTotal, out.BytesTotal = p.Objects, p.Bytes, p.ObjectsTotal, p.BytesTotal
	out.Tries, out.Why, out.Left, out.DuplicateOf = int64(c.Tries), c.Why, c.Left, xact.DuplicateOf(x)
	if out.Left > 0 && out.Why == "" {
		out.Why = "left as it is: " + c.First
	}
	if x.State != control.XactionCompleted {
		out.Percent, _ = xact.Estimate(p, 0)
	}
	if x.Started == 0 {
		return
	}
	end := now
	if x.Ended != 0 {
		end = time.UnixMilli(x.Ended)
	}
	spent := end.Sub(time.UnixMilli(x.Started))
	if spent <= 0 {
		return
	}
	out.ObjectsPerSecond, out.BytesPerSecond = perSecond(p.Objects, spent), perSecond(p.Bytes, spent)
	_, left := xact.Estimate(p, spent)
	if x.State == control.XactionRunning && left > 0 {
		out.EstimatedEnd = new(now.Add(left).UTC().Truncate(time.Second))
	}
}

func perSecond(n int64, d time.Duration) int64 { return int64(float64(n) / d.Seconds()) }

// candidates is the work that was found and waits for a runner.
func (h *Handler) candidates(ctx context.Context, view *control.View) ([]api.Candidate, error) {
	ctx, cancel := context.WithTimeout(ctx, askMax)
	defer cancel()
	r, err := h.config.Peers.Primary(ctx)
	if err != nil {
		return nil, err
	}
	all := []api.Candidate{}
	for i := range r.Candidates {
		c := &r.Candidates[i]
		shown := showXaction(view, &control.Xaction{Scope: c.Scope})
		all = append(all, api.Candidate{Kind: c.Kind, Bucket: shown.Bucket, Target: shown.Target, Mountpath: shown.Mountpath, Volume: shown.Volume,
			Reason: c.Reason, Priority: int64(c.Priority), Detected: time.UnixMilli(c.Detected).UTC()})
	}
	return all, nil
}

// showRunner gives the wire form of what a runner has said.
func (s *survey) showRunner(view *control.View, id ais.NodeID) *api.Runner {
	if s.primary == nil {
		return nil
	}
	i := slices.IndexFunc(s.primary.Runners, func(r RunnerReport) bool { return r.Beat.Node == id })
	if i < 0 {
		return nil
	}
	b := &s.primary.Runners[i].Beat
	out := &api.Runner{Kinds: append([]string{}, b.Kinds...), Tasks: int64(b.Limits.Tasks), Memory: b.Limits.Memory, Load: b.Load, Jobs: int64(len(b.Jobs)),
		Near: []string{}, Seen: s.primary.Runners[i].Seen, Speeds: map[string]api.Speed{}}
	preferred := b.Prefers
	if len(preferred) == 0 {
		preferred = xact.Preferred(view.Map(), id)
	}
	for _, near := range preferred {
		out.Near = append(out.Near, near.String())
	}
	for kind, sp := range b.Speeds {
		shown := api.Speed{Ended: sp.Ended, Failed: sp.Failed}
		if spent := time.Duration(sp.Seconds * float64(time.Second)); spent > 0 {
			shown.ObjectsPerSecond, shown.BytesPerSecond = perSecond(sp.Objects, spent), perSecond(sp.Bytes, spent)
		}
		out.Speeds[kind] = shown
	}
	return out
}

// kindsOf describes the table of kinds.
func (h *Handler) getKinds(w http.ResponseWriter, r *http.Request) error {
	if _, err := readQuery(r); err != nil {
		return err
	}
	out := api.XactionKinds{Kinds: []api.XactionKind{}}
	for _, k := range xact.All() {
		shown := api.XactionKind{Name: k.Name, Says: k.Says, Way: k.Way.String(), Scope: k.Scope.String(), Startable: k.Startable,
			BucketOptional: k.BucketOptional, Parameters: []api.XactionParameter{}}
		for _, p := range k.Parameters {
			shown.Parameters = append(shown.Parameters, api.XactionParameter{Name: p.Name, Says: p.Says, Required: p.Required, Flag: p.Flag, List: p.List})
		}
		out.Kinds = append(out.Kinds, shown)
	}
	return answer(w, http.StatusOK, out)
}
