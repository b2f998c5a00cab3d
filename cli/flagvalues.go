package cli

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/internal/userinput"
)

// acceptTypedValues lets the duration, boolean and integer flags of c and of all commands below it
// take the forms of package userinput, such as 7d and yes.
func acceptTypedValues(c *cobra.Command) {
	wrap := func(f *pflag.Flag) {
		switch f.Value.Type() {
		case "duration":
			f.Value = typedFlag{f.Value, canonical(userinput.Duration)}
			f.DefValue = shortDuration(f.DefValue)
		case "bool":
			f.Value = typedFlag{f.Value, canonical(userinput.Bool)}
		case "int", "int32", "int64", "uint", "uint16", "uint32", "uint64":
			f.Value = typedFlag{f.Value, canonical(userinput.Int)}
		}
	}
	// Until cobra parses a command line, the two sets are disjoint and hold no inherited flags.
	c.Flags().VisitAll(wrap)
	c.PersistentFlags().VisitAll(wrap)
	for _, sub := range c.Commands() {
		acceptTypedValues(sub)
	}
}

// typedFlag rewrites the values that a flag refuses into a form that it takes.
type typedFlag struct {
	pflag.Value
	rewrite func(string) (string, error)
}

func (f typedFlag) Set(s string) error {
	if f.Value.Set(s) == nil {
		return nil
	}
	text, err := f.rewrite(s)
	if err != nil {
		return err
	}
	if f.Value.Set(text) != nil {
		return fmt.Errorf("%q is out of range", s)
	}
	return nil
}

func canonical[T any](parse func(string) (T, error)) func(string) (string, error) {
	return func(s string) (string, error) {
		v, err := parse(s)
		return fmt.Sprint(v), err
	}
}

// shortDuration turns 2h0m0s into 2h, and 0s into 0, which the help leaves out as a default.
func shortDuration(s string) string {
	if s == "0s" {
		return "0"
	}
	return strings.NewReplacer("h0m0s", "h", "m0s", "m").Replace(s)
}

// parseBytes reads the value of a size flag.
func parseBytes(s string) (int64, error) {
	n, err := userinput.Size(s)
	if f, e := strconv.ParseFloat(s, 64); err != nil && e == nil && f >= 0 && f <= 1<<62 {
		return int64(f), nil // released flags round a bare fraction down
	}
	return n, err
}
