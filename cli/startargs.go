package cli

import (
	"context"
	"slices"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap/control"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/xact"
	"github.com/ais/ais/xact/job"
)

// argument is a positional argument of 'ais start KIND'. Usage, parsing and completion all derive from the kind's list.
type argument struct {
	word      string // in the usage line
	says      string
	parameter string // "" for the bucket, which may carry a prefix
	required  bool
	bucket    bool // the parameter names a second bucket
	complete  completer
}

func prefixOf(k *job.Kind) (job.Parameter, bool) {
	i := slices.IndexFunc(k.Parameters, func(p job.Parameter) bool { return p.Name == xact.ParameterPrefix })
	if i < 0 {
		return job.Parameter{}, false
	}
	return k.Parameters[i], true
}

func argumentsOf(k *job.Kind) (all []argument) {
	if k.Scope == job.OfBucket {
		a := argument{word: "BUCKET", says: "the bucket", required: !k.BucketOptional, complete: completeBucket}
		if prefix, ok := prefixOf(k); ok {
			if a.word, a.complete = "BUCKET[/PREFIX]", completeObject; prefix.Required {
				a.word = "BUCKET/PREFIX"
			}
		}
		all = append(all, a)
	}
	for _, p := range k.Parameters {
		a := argument{word: strings.ToUpper(p.Name), says: p.Says, parameter: p.Name, required: p.Required, complete: completeNone}
		switch {
		case p.Name == xact.ParameterPrefix, p.Flag, p.Option != "":
			continue
		case p.Leading != "":
			if a.word = p.Leading; p.Name == control.RemoteParameter {
				a.complete = completeRemoteBucket
			}
			all = slices.Insert(all, 0, a)
			continue
		case p.Name == xact.ParameterTarget:
			a.word, a.complete = "NODE", completeNode
		case p.Name == xact.ParameterMountpath:
			a.word, a.complete = "PATH", completeFiles
		case p.Bucket:
			a.bucket, a.complete = true, completeBucket
		}
		all = append(all, a)
	}
	return all
}

// usageOf returns a kind's name with its arguments.
func usageOf(k *job.Kind) string {
	usage, open := k.Name, ""
	for _, a := range argumentsOf(k) {
		if a.required {
			usage += " " + a.word
		} else {
			usage, open = usage+" ["+a.word, open+"]"
		}
	}
	usage += open
	for _, p := range k.Parameters {
		if p.Flag {
			usage += " [--" + p.Name + "]"
		} else if p.Option != "" {
			usage += " [--" + p.Name + " " + p.Option + "]"
		}
	}
	return usage
}

// kindFlags declares the options of all kinds as flags. The returned function copies those that are set to a request.
func kindFlags(flags *pflag.FlagSet) func(*job.Kind, *api.XactionStart) error {
	values, said := map[string]func() string{}, map[string]string{}
	for _, k := range xact.All() {
		for _, p := range k.Parameters {
			switch says := "for " + k.Name + ": " + p.Says; {
			case !p.Flag && p.Option == "":
			case said[p.Name] == p.Says:
				flag := flags.Lookup(p.Name)
				flag.Usage = strings.Replace(flag.Usage, ": "+p.Says, " and "+k.Name+": "+p.Says, 1)
			case values[p.Name] != nil:
				flags.Lookup(p.Name).Usage += "; " + says
			default:
				values[p.Name], said[p.Name] = declareFlag(flags, p, says), p.Says
			}
		}
	}
	return func(k *job.Kind, start *api.XactionStart) error {
		for name, get := range values {
			switch value := get(); {
			case !flags.Changed(name), value == "false" && flags.Lookup(name).NoOptDefVal != "":
			case !slices.ContainsFunc(k.Parameters, func(p job.Parameter) bool { return (p.Flag || p.Option != "") && p.Name == name }):
				return usagef("--%s does not apply here; usage: ais start %s", name, usageOf(k))
			case value == "": // it would select the whole bucket
				return usagef("--%s is empty", name)
			case start.Parameters[name] != "":
				return usagef("the %s is given twice", name)
			default:
				start.Parameters[name] = value
			}
		}
		return nil
	}
}

// declareFlag returns the function that gives the flag's value as a parameter.
func declareFlag(flags *pflag.FlagSet, p job.Parameter, says string) func() string {
	switch {
	case p.Flag:
		on := flags.Bool(p.Name, false, says)
		return func() string { return strconv.FormatBool(*on) }
	case p.List:
		items := flags.StringSlice(p.Name, nil, says)
		return func() string { return strings.Join(*items, "\n") }
	}
	text := flags.String(p.Name, "", says)
	return func() string { return *text }
}

func kindNames() (names []string) {
	for _, k := range xact.All() {
		names = append(names, k.Name)
	}
	return names
}

// jobHint ends the message about a name that matches no job with the next step.
func jobHint(name string) string {
	if _, isKind := xact.Lookup(name); isKind {
		return ""
	}
	return userinput.Suggest(name, kindNames(), "'ais show job' lists the jobs")
}

// readStart parses a kind with its arguments. bucket is the value of --bucket.
func readStart(args []string, bucket string) (*job.Kind, api.XactionStart, error) {
	start := api.XactionStart{Kind: args[0], Bucket: bucket, Parameters: map[string]string{}}
	k, ok := xact.Lookup(args[0])
	if nearest := userinput.Nearest(args[0], kindNames()); !ok && nearest != "" {
		return nil, start, usagef("unknown job kind %q: did you mean %q?", args[0], nearest)
	}
	if !ok || !k.Startable {
		return nil, start, usagef("%q cannot be started; these can:\n%s", args[0], startable())
	}
	wanted, given := argumentsOf(k), args[1:]
	switch {
	case len(given) > len(wanted):
		return nil, start, usagef("unexpected argument %q; usage: ais start %s", given[len(wanted)], usageOf(k))
	case bucket != "" && (!k.BucketOptional || k.Scope == job.OfBucket && len(given) > 0):
		return nil, start, usagef("--bucket does not apply here; usage: ais start %s", usageOf(k))
	}
	if bucket != "" {
		var err error
		if start.Bucket, err = parseBucket(bucket); err != nil {
			return nil, start, err
		}
	}
	for i, a := range wanted {
		switch {
		case i >= len(given) && a.required:
			return nil, start, usagef("%s needs %s; usage: ais start %s", k.Name, a.says, usageOf(k))
		case i >= len(given):
		case given[i] == "": // an unset shell variable must not widen the job to everything
			return nil, start, usagef("%s is empty; usage: ais start %s", a.word, usageOf(k))
		case a.bucket:
			var err error
			if start.Parameters[a.parameter], err = parseBucket(given[i]); err != nil {
				return nil, start, err
			}
		case a.parameter != "":
			start.Parameters[a.parameter] = given[i]
		default:
			if err := readBucketArgument(k, given[i], &start); err != nil {
				return nil, start, err
			}
		}
	}
	return k, start, nil
}

func readBucketArgument(k *job.Kind, text string, start *api.XactionStart) error {
	at, err := parseLocation(text)
	if err != nil {
		return err
	}
	start.Bucket = at.bucket
	switch prefix, takesPrefix := prefixOf(k); {
	case at.name != "" && !takesPrefix:
		return usagef("%s takes a whole bucket, not a prefix; usage: ais start %s", k.Name, usageOf(k))
	case at.name != "", prefix.Empty && strings.HasSuffix(text, "/"):
		start.Parameters[xact.ParameterPrefix] = at.name
	case prefix.Required:
		return usagef("%s needs a prefix, or %s/ for all objects; usage: ais start %s", k.Name, at.bucket, usageOf(k))
	}
	return nil
}

// resolveTarget replaces the node and the mountpath, as people name them, by their ids.
func resolveTarget(ctx context.Context, r *remote, parameters map[string]string) error {
	name, path := parameters[xact.ParameterTarget], parameters[xact.ParameterMountpath]
	if name == "" {
		return nil
	}
	n, err := r.node(ctx, name)
	if err != nil {
		return err
	}
	if parameters[xact.ParameterTarget] = n.ID; path == "" {
		return nil
	}
	i := slices.IndexFunc(n.Mountpaths, func(m api.Mountpath) bool { return m.Named(path) })
	if i < 0 {
		return ais.Errorf(ais.NotFound, "node %s has no mountpath %q; 'ais show storage %s' lists them", n.ID, path, n.ID)
	}
	parameters[xact.ParameterMountpath] = n.Mountpaths[i].ID
	return nil
}

// startCompleters returns the completers for 'ais start', given the arguments so far.
func startCompleters(args []string) []completer {
	all := []completer{completeKind}
	if len(args) > 0 {
		if k, ok := xact.Lookup(args[0]); ok {
			for _, a := range argumentsOf(k) {
				all = append(all, a.complete)
			}
		}
	}
	return all
}

func completeNone(context.Context, *globals, string) ([]string, cobra.ShellCompDirective) {
	return nil, cobra.ShellCompDirectiveNoFileComp
}
