package cli

import (
	"cmp"
	"context"
	"path/filepath"
	"runtime"
	"strings"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
)

func newProfile(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{
		Use:   "profile",
		Short: "Save endpoints and keys under a name",
		Long: `A profile stores the endpoint, the keys and the CA file of a cluster under a name.

A command takes its keys from the first of these that is present:

  1. --profile NAME. The environment's endpoint, keys and CA file are ignored.
  2. AIS_PROFILE, or AIS_ACCESS_KEY and AIS_SECRET_KEY. Setting both is an error.
     AIS_ACCESS_KEY_FILE and AIS_SECRET_KEY_FILE name files that hold the keys.
     Temporary credentials also need AIS_SESSION_TOKEN.
  3. AIS_AUTHN_TOKEN or AIS_AUTHN_TOKEN_FILE, with a token from 'ais key token'.
  4. The default profile, which 'ais profile use' selects.
  5. The root key that a server was given, as in its container: AIS_ROOT_ACCESS_KEY and
     AIS_ROOT_SECRET_KEY, or MINIO_ROOT_USER and MINIO_ROOT_PASSWORD, or their _FILE forms.

The keys of a profile are used with another endpoint than its own only if --profile and
--endpoint are both on the command line. Keys from the environment are used with --endpoint,
AIS_ENDPOINT or ` + defaultEndpoint + `, never with the endpoint of a profile.

The profiles are stored unencrypted, with mode 0600, in ais/profiles.toml below $XDG_CONFIG_HOME.
That directory defaults to ~/.config on Linux, ~/Library/Application Support on macOS and
%AppData% on Windows. These commands rewrite the file and drop comments in it.`,
		Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() },
	}
	c.AddCommand(newProfileAdd(s, g), newProfileList(s, g), newProfileUse(s, g), newProfileRemove(s, g))
	return c
}

// profileSummary is what commands print of a profile. It has no field for the secret key.
type profileSummary struct {
	Name      string `json:"name"`
	Endpoint  string `json:"endpoint"`
	AccessKey string `json:"access_key"`
	CACert    string `json:"ca_cert,omitempty"`
	Default   bool   `json:"default"`
}

func (f *profileFile) summary(name string) profileSummary {
	p := f.Profiles[name]
	return profileSummary{Name: name, Endpoint: p.Endpoint, AccessKey: p.AccessKey, CACert: p.CACert, Default: name == f.Default}
}

func newProfileAdd(s Surroundings, g *globals) *cobra.Command {
	var force bool
	c := &cobra.Command{
		Use:   "add NAME [ENDPOINT]",
		Short: "Save a profile",
		Long: `Save a profile. The first profile becomes the default. The cluster is not contacted.

ENDPOINT defaults to --endpoint or AIS_ENDPOINT, and the CA file is --ca-cert or AIS_CA_CERT.
The keys come from AIS_ACCESS_KEY and AIS_SECRET_KEY, or their _FILE forms. The command prompts for
a key that is not set. Without a terminal it reads each missing key as a line of standard input.`,
		Example: `  ais profile add prod https://ais.example.com:8080 --ca-cert ca.pem
  ais profile add lab 10.0.0.5:8080 < keys.txt`,
		Args:              cobra.RangeArgs(1, 2),
		ValidArgsFunction: completeNothing,
		RunE: func(c *cobra.Command, args []string) error {
			name := args[0]
			if !profileName.MatchString(name) {
				return usagef("profile name %q: use up to 64 letters, digits, '.', '_' and '-', starting with a letter or digit", name)
			}
			checkFree := func(f *profileFile) error {
				if f.has(name) == nil && !force {
					return ais.Errorf(ais.Exists, "profile %q exists; replace it with --force", name)
				}
				return nil
			}
			before, err := readProfiles(profilePath(runtime.GOOS, g.getenv))
			if err != nil {
				return err
			}
			if err := checkFree(before); err != nil { // before the user types the keys
				return err
			}
			p, err := gatherProfile(s, g, args[1:])
			if err != nil {
				return err
			}
			var saved profileSummary
			err = updateProfiles(c.Context(), before.path, func(f *profileFile) error {
				if err := checkFree(f); err != nil {
					return err
				}
				if len(f.Profiles) == 0 {
					f.Default = name
				}
				f.Profiles[name] = p
				saved = f.summary(name)
				return nil
			})
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, saved)
			}
			notice(s.Stdout, "saved profile %q for %s in %s", name, p.Endpoint, before.path)
			if saved.Default {
				notice(s.Stdout, "the default profile is %q", name)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&force, "force", false, "replace a profile of this name")
	return c
}

// gatherProfile builds a profile from the optional ENDPOINT argument, the flags, the environment and the user's answers.
func gatherProfile(s Surroundings, g *globals, args []string) (p profile, err error) {
	endpoint, _ := g.givenEndpoint()
	if len(args) > 0 {
		if g.endpointFlag != "" {
			return p, usagef("give the endpoint either as an argument or with --endpoint")
		}
		endpoint = args[0]
	}
	switch {
	case strings.TrimSpace(endpoint) == "":
		return p, usagef("the profile needs an endpoint (usage: ais profile add NAME ENDPOINT)")
	case strings.Contains(endpoint, "@"):
		return p, usagef("the endpoint must not contain keys: give only the scheme, host and port")
	}
	if p.CACert = g.givenCACert(); p.CACert != "" {
		if p.CACert, err = filepath.Abs(p.CACert); err != nil {
			return p, err
		}
	}
	p.Endpoint = endpointURL(endpoint, p.CACert != "")
	trial := connection{endpoint: p.Endpoint, caCert: p.CACert, accessKey: "unused", secretKey: "unused"}
	if _, err := trial.client(nil, nil, nil); err != nil {
		return p, err
	}
	if p.AccessKey, p.SecretKey, err = g.environmentKeys(); err != nil {
		return p, err
	}
	if p.SessionToken, err = g.secretVariable("AIS_SESSION_TOKEN"); err != nil {
		return p, err
	}
	if own := g.getenv("AIS_ENDPOINT"); own != "" && p.SecretKey != "" && !strings.EqualFold(endpointURL(own, p.CACert != ""), p.Endpoint) {
		notice(s.Stderr, "warning: saving the keys from the environment, although AIS_ENDPOINT is %s", own)
	}
	return p, promptFor(s, question{label: "access key", variable: "AIS_ACCESS_KEY", answer: &p.AccessKey},
		question{label: "secret key", variable: "AIS_SECRET_KEY", answer: &p.SecretKey, hidden: true})
}

func newProfileList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:               "ls",
		Short:             "List the profiles, without their secret keys",
		Args:              cobra.NoArgs,
		ValidArgsFunction: completeNothing,
		RunE: func(*cobra.Command, []string) error {
			f, err := g.profiles()
			if err != nil {
				return err
			}
			all, t := []profileSummary{}, table{headers: []string{"NAME", "ENDPOINT", "ACCESS KEY", "CA FILE", "DEFAULT"}}
			for _, name := range f.names() {
				p, isDefault := f.summary(name), "-"
				if p.Default {
					isDefault = "yes"
				}
				all = append(all, p)
				t.add(p.Name, p.Endpoint, p.AccessKey, cmp.Or(p.CACert, "-"), isDefault)
			}
			if g.json {
				return printJSON(s.Stdout, all)
			}
			return t.print(s.Stdout, !g.noHeaders)
		},
	}
}

func newProfileUse(s Surroundings, g *globals) *cobra.Command {
	var none bool
	c := &cobra.Command{
		Use:   "use NAME  |  use --none",
		Short: "Select the default profile",
		Args: func(c *cobra.Command, args []string) error {
			if none {
				return cobra.NoArgs(c, args)
			}
			return cobra.ExactArgs(1)(c, args)
		},
		ValidArgsFunction: completeArgs(g, completeProfile),
		RunE: func(c *cobra.Command, args []string) error {
			name := ""
			err := updateProfiles(c.Context(), profilePath(runtime.GOOS, g.getenv), func(f *profileFile) error {
				if f.Default = ""; none {
					return nil
				}
				name, f.Default = args[0], args[0]
				return f.has(name)
			})
			if err != nil {
				return err
			}
			if variable := g.keyVariable(); variable != "" && !none {
				notice(s.Stderr, "warning: %s is set and takes precedence over the default profile", variable)
			} else if other := g.getenv("AIS_PROFILE"); other != "" && other != name {
				notice(s.Stderr, "warning: AIS_PROFILE is set and takes precedence over the default profile")
			}
			switch {
			case g.json:
				return printJSON(s.Stdout, map[string]string{"default": name})
			case none:
				notice(s.Stdout, "there is no default profile now")
			default:
				notice(s.Stdout, "the default profile is %q", name)
			}
			return nil
		},
	}
	c.Flags().BoolVar(&none, "none", false, "have no default profile")
	return c
}

func newProfileRemove(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:               "rm NAME",
		Short:             "Remove a profile; its keys stay valid on the cluster",
		Args:              cobra.ExactArgs(1),
		ValidArgsFunction: completeArgs(g, completeProfile),
		RunE: func(c *cobra.Command, args []string) error {
			var removed profileSummary
			err := updateProfiles(c.Context(), profilePath(runtime.GOOS, g.getenv), func(f *profileFile) error {
				if err := f.has(args[0]); err != nil {
					return err
				}
				if removed = f.summary(args[0]); removed.Default {
					f.Default = ""
				}
				delete(f.Profiles, args[0])
				return nil
			})
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, removed)
			}
			notice(s.Stdout, "removed profile %q", removed.Name)
			if removed.Default {
				notice(s.Stdout, "there is no default profile now; select one with 'ais profile use'")
			}
			return nil
		},
	}
}

func completeProfile(_ context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	if f, err := readProfiles(profilePath(runtime.GOOS, g.getenv)); err == nil {
		for _, name := range f.names() {
			names = append(names, cobra.CompletionWithDesc(printable(name), printable(f.Profiles[name].Endpoint)))
		}
	}
	return names, cobra.ShellCompDirectiveNoFileComp
}

// completeProfileFlag makes shells offer the profiles after --profile.
func completeProfileFlag(root *cobra.Command, g *globals) {
	err := root.RegisterFlagCompletionFunc("profile", func(c *cobra.Command, _ []string, text string) ([]string, cobra.ShellCompDirective) {
		return completeProfile(c.Context(), g, text)
	})
	if err != nil {
		panic(err) // newGlobals declares the flag
	}
}
