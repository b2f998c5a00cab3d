package xact

import (
	"slices"
	"strings"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/program/typed"
	"github.com/ais/ais/xact/archive"
	"github.com/ais/ais/xact/audit"
	"github.com/ais/ais/xact/convert"
	"github.com/ais/ais/xact/copybucket"
	"github.com/ais/ais/xact/deleteprefix"
	"github.com/ais/ais/xact/device"
	"github.com/ais/ais/xact/ec"
	"github.com/ais/ais/xact/expire"
	"github.com/ais/ais/xact/importbucket"
	"github.com/ais/ais/xact/inspect"
	"github.com/ais/ais/xact/job"
	"github.com/ais/ais/xact/rebalance"
	"github.com/ais/ais/xact/rebuild"
	"github.com/ais/ais/xact/removebucket"
	"github.com/ais/ais/xact/replicate"
	"github.com/ais/ais/xact/resilver"
	"github.com/ais/ais/xact/vacuum"
)

// kinds registers every kind, in the order of their names. Nobody writes to it.
var kinds = [...]job.Kind{
	archive.Kind,
	archive.CleanKind,
	audit.Kind,
	convert.Kind,
	copybucket.Kind,
	deleteprefix.Kind,
	device.Clone,
	device.Remove,
	device.Trim,
	ec.Kind,
	expire.Kind,
	importbucket.Kind,
	inspect.Kind,
	rebalance.Kind,
	rebuild.Kind,
	removebucket.Kind,
	replicate.Kind,
	resilver.Kind,
	archive.StageKind,
	vacuum.Kind,
}

// All returns every kind, in the order of their names.
func All() []job.Kind { return slices.Clone(kinds[:]) }

// Lookup returns a kind by its name. The caller must not change it.
func Lookup(name string) (*job.Kind, bool) {
	for i := range kinds {
		if kinds[i].Name == name {
			return &kinds[i], true
		}
	}
	return nil, false
}

// startable finds a kind that people may start.
func startable(name string) (*job.Kind, error) {
	if k, ok := Lookup(name); ok && k.Startable {
		return k, nil
	}
	var names []string
	for i := range kinds {
		if kinds[i].Startable {
			names = append(names, kinds[i].Name)
		}
	}
	return nil, job.Refuse(ais.Invalid, "cannot start a job of kind %.100q%s", name,
		typed.Suggest(name, names, "use one of "+strings.Join(names, ", ")))
}
