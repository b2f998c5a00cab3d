package sitesettings

import (
	"context"
	"encoding/json"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/prometheus/client_golang/prometheus"

	"github.com/ais/ais"
	"github.com/ais/ais/cmap/control"
)

const (
	findingsMax  = 100
	reasonMax    = 400
	overwriteAll = "all"
)

// progress is the content of control.SiteLink.Progress.
type progress struct {
	Request Request `json:"request,omitzero"` // for the next pass
	Offer   string  `json:"offer,omitempty"`  // the digest of what the last pass had to send; "" asks for a pass
	Result  Result  `json:"result,omitzero"`
}

func progressOf(record *control.SiteLink) (p progress) {
	_ = json.Unmarshal([]byte(record.Progress), &p) // without one a pass is due
	return p
}

// Request is what an operator allows one pass to do.
type Request struct {
	Overwrite []string `json:"overwrite,omitempty"` // items, or "all": take them over from the receiver
	Force     bool     `json:"force,omitempty"`     // send although this cluster's state is older than one that it has sent
}

// Result is the outcome of a pass.
type Result struct {
	Error   string    `json:"error,omitempty"` // why it did not finish
	Failed  Findings  `json:"failed,omitzero"`
	Skipped Findings  `json:"skipped,omitzero"` // they differ by design
	Since   time.Time `json:"since,omitzero"`   // every pass has failed from then on
}

// Findings counts items, and names the first ones.
type Findings struct {
	Count int       `json:"count"`
	First []Finding `json:"first"`
}

// Finding is an item that is not equal at both sites.
type Finding struct {
	Item   string `json:"item"`
	Reason string `json:"reason"`
}

func (r *Result) failing() bool { return r.Error != "" || r.Failed.Count > 0 }

func (f *Findings) add(one Finding) {
	if f.Count++; len(f.First) < findingsMax {
		f.First = append(f.First, Finding{one.Item, shorten(one.Reason)})
	}
}

func shorten(text string) string { return strings.ToValidUTF8(text[:min(len(text), reasonMax)], "") }

// Switch turns the link to a remote off, or turns it on and asks for a pass.
func Switch(ctx context.Context, state State, remote string, on bool, r Request) error {
	for try := 1; ; try++ {
		v := state.View()
		record, found := v.SiteLink(remote)
		if _, err := v.Remote(remote); err != nil || !on && !found {
			return err
		}
		record = orZero(record)
		last := progressOf(record).Result
		for _, item := range r.Overwrite {
			if item != overwriteAll && valueOf(v, item) == nil && !slices.ContainsFunc(last.Failed.First, func(f Finding) bool { return f.Item == item }) {
				return ais.Errorf(ais.Invalid, "cannot overwrite %.200q: name an item as the status does, such as user/alice, or %s", item, overwriteAll)
			}
		}
		next := control.SiteLink{Remote: remote, Revision: record.Revision, Progress: string(encode(progress{Request: r, Result: last}))}
		if _, _, err := state.Propose(ctx, control.SiteLinkPut{Link: next, Remove: !on}); !ais.IsKind(err, ais.Precondition) || try == tries {
			return err
		}
	}
}

// StatusOf returns "off", "syncing", "failing" or "synced", and the result of the last pass.
func StatusOf(v *control.View, remote string) (string, Result) {
	record, on := v.SiteLink(remote)
	if !on {
		return "off", Result{}
	}
	switch p := progressOf(record); {
	case p.Offer != "" && p.Result.failing():
		return "failing", p.Result
	case p.Offer != offerOf(v, remote).digest():
		return "syncing", p.Result
	default:
		return "synced", p.Result
	}
}

// Notes returns what the cluster's status says about failing links.
func Notes(v *control.View) (notes []string) {
	for _, record := range v.SiteLinks() {
		if p := progressOf(record); p.Result.failing() {
			notes = append(notes, fmt.Sprintf("some users or bucket settings do not reach remote %s: see 'ais remote settings %[1]s'", record.Remote))
		}
	}
	return notes
}

// Metrics returns the collector for the links.
func Metrics(view func() *control.View) prometheus.Collector {
	return prometheus.NewGaugeFunc(prometheus.GaugeOpts{Name: "ais_site_settings_failing", Help: "Remotes that some users or bucket settings do not reach."},
		func() float64 { return float64(len(Notes(view()))) })
}
