package cli

import (
	"fmt"
	"strings"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/ais/ais/internal/userinput"
)

// acceptTypedValues lets the duration, boolean and integer flags of c and of all commands below it
// take the forms of package userinput, such as 7d and yes. Every flag that has one value refuses a second.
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
		if _, collects := f.Value.(pflag.SliceValue); !collects && f.Value.Type() != "stringToString" {
			f.Value = &singleFlag{Value: f.Value}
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

// singleFlag refuses to replace a value that the command line has given.
type singleFlag struct {
	pflag.Value
	given *string
}

func (f *singleFlag) Set(s string) error {
	if f.given != nil && *f.given != s {
		return fmt.Errorf("%q follows %q, but the flag takes one value", s, *f.given)
	}
	f.given = &s
	return f.Value.Set(s)
}

// checkRepeatedKeys refuses KEY=VALUE arguments that give one key two values.
func checkRepeatedKeys(args []string) error {
	first := map[string]string{}
	for _, arg := range args {
		key, _, _ := strings.Cut(arg, "=")
		if earlier, repeated := first[key]; repeated && earlier != arg {
			return usagef("%.100s is given twice: it takes one value", key)
		}
		first[key] = arg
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
