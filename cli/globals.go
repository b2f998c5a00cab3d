package cli

import (
	"encoding/json"
	"fmt"
	"io"

	"github.com/spf13/pflag"

	"github.com/ais/ais/internal/userinput"
)

// globals is what every command takes.
type globals struct {
	json      bool
	noHeaders bool
	units     units
	warnings  io.Writer
	hosts     hostNames

	flags                                 *pflag.FlagSet
	getenv                                func(string) string
	profileFlag, endpointFlag, caCertFlag string
	connection                            // set by resolve
}

// defaultEndpoint is where a node listens that nobody told otherwise.
const (
	defaultPort     = "8080"
	defaultEndpoint = "http://127.0.0.1:" + defaultPort
)

func newGlobals(s Surroundings, f *pflag.FlagSet) *globals {
	g := &globals{units: unitsIEC, flags: f,
		getenv: func(name string) string { return userinput.Variable(s.Getenv(name)) }}
	g.warnings = escapingWriter{s.Stderr, func(text string) string { return escapeMessage(g.hosts.annotate(text)) }}
	f.BoolVar(&g.json, "json", false, "print JSON")
	f.BoolVar(&g.noHeaders, "no-headers", false, "print tables without headers")
	f.Var(&g.units, "units", "how sizes are printed: iec (MiB), si (MB) or raw (bytes)")
	f.StringVar(&g.profileFlag, "profile", "", "use the saved profile `NAME` for endpoint and keys; also AIS_PROFILE")
	f.StringVar(&g.endpointFlag, "endpoint", "", "`URL` or HOST:PORT of any node; also AIS_ENDPOINT (default "+defaultEndpoint+")")
	f.StringVar(&g.caCertFlag, "ca-cert", "", "PEM `FILE` with the CA of an https endpoint; also AIS_CA_CERT")
	return g
}

// notice writes a line for people that is no result of the command.
func notice(w io.Writer, format string, args ...any) {
	_, _ = fmt.Fprintf(escapingWriter{w, escapeMessage}, format+"\n", args...)
}

// printJSON writes a value with four spaces of indentation, as all commands do.
func printJSON(w io.Writer, v any) error {
	e := json.NewEncoder(escapingWriter{w, escapeJSON})
	e.SetIndent("", "    ")
	e.SetEscapeHTML(false)
	return e.Encode(v)
}
