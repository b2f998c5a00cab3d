package cli

import (
	"cmp"
	"context"
	"net/netip"
	"net/url"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
)

// loginProfile is the profile that a sign-in is saved in, unless another is named.
const loginProfile = "login"

func newLogin(s Surroundings, g *globals) *cobra.Command {
	var user string
	c := &cobra.Command{
		Use:   "login [PROVIDER]",
		Short: "Sign in through an identity provider, and save temporary credentials in a profile",
		Long: `Sign in through an identity provider, and save temporary credentials in a profile.

For OpenID Connect, the command shows a page to open in any browser, and waits for your approval.
For LDAP, it prompts for your name and password; the password may also come from AIS_PASSWORD or
AIS_PASSWORD_FILE. PROVIDER may be left out if the cluster has one, or if the profile remembers it.

The profile is the one that --profile or AIS_PROFILE names. Otherwise it is the default profile if
that came from a sign-in, or else "` + loginProfile + `". A profile with an access key is never replaced.
With --json, the command also prints the credentials, for other S3 clients.`,
		Example: `  ais login --endpoint https://ais.example.com:8080
  ais login staff --user alice --profile lab --endpoint lab:8080`,
		Args:              cobra.MaximumNArgs(1),
		ValidArgsFunction: completeNothing,
		RunE: func(c *cobra.Command, args []string) error {
			name, p, err := loginTarget(g)
			if err != nil {
				return err
			}
			if len(args) > 0 {
				p.Provider = args[0]
			}
			login, err := signIn(c.Context(), s, g, &p, user)
			if err != nil {
				return err
			}
			p.AccessKey, p.SecretKey, p.SessionToken, p.Expires = login.AccessKey, login.SecretKey, login.SessionToken, login.Expires.Format(time.RFC3339)
			inUse := false
			err = updateProfiles(c.Context(), profilePath(runtime.GOOS, g.getenv), func(f *profileFile) error {
				if len(f.Profiles) == 0 {
					f.Default = name
				}
				inUse = cmp.Or(g.getenv("AIS_PROFILE"), f.Default) == name && g.keyVariable() == ""
				err := checkReplaceable(f, name)
				f.Profiles[name] = p
				return err
			})
			switch {
			case err != nil:
				return err
			case g.json:
				return printJSON(s.Stdout, login)
			}
			notice(s.Stdout, "signed in as %s (%s) until %s; saved in profile %q", login.DisplayName, login.User, login.Expires.Local().Format(time.DateTime), name)
			if !inUse {
				notice(s.Stdout, "other credentials take precedence: use these with --profile %s", name)
			}
			return nil
		},
	}
	c.Flags().StringVar(&user, "user", "", "your `NAME` in the LDAP directory")
	return c
}

// loginTarget returns the profile to save a sign-in in, with its endpoint and CA file.
func loginTarget(g *globals) (name string, p profile, err error) {
	f, err := g.profiles()
	if err != nil {
		return "", p, err
	}
	if name = cmp.Or(g.profileFlag, g.getenv("AIS_PROFILE")); name == "" && f.Profiles[f.Default].SessionToken != "" {
		name = f.Default
	}
	if name = cmp.Or(name, loginProfile); !profileName.MatchString(name) {
		return "", p, usagef("profile name %q: use up to 64 letters, digits, '.', '_' and '-', starting with a letter or digit", name)
	}
	if err := checkReplaceable(f, name); err != nil {
		return "", p, err
	}
	if f.has(name) == nil {
		if p, err = f.get(name); err != nil {
			return "", p, err
		}
	}
	if endpoint, _ := g.givenEndpoint(); endpoint != "" || p.Endpoint == "" {
		secure := g.givenCACert() != "" || strings.HasPrefix(p.Endpoint, "https:")
		if endpoint = endpointURL(cmp.Or(endpoint, defaultEndpoint), secure); endpoint != p.Endpoint {
			p = profile{Endpoint: endpoint}
		}
	}
	if file := g.givenCACert(); file != "" {
		p.CACert, err = filepath.Abs(file)
	}
	return name, p, err
}

func checkReplaceable(f *profileFile, name string) error {
	if p, ok := f.Profiles[name]; ok && p.SessionToken == "" {
		return ais.Errorf(ais.Exists, "profile %q holds an access key; name another with --profile", name)
	}
	return nil
}

// signIn obtains credentials at the profile's endpoint, and sets its provider.
func signIn(ctx context.Context, s Surroundings, g *globals, p *profile, user string) (*api.Login, error) {
	g.connection = connection{endpoint: p.Endpoint, caCert: p.CACert, endpointFrom: "ais login"} // for the explanation of errors
	trust, err := g.trusted()
	if err != nil {
		return nil, usageError{err}
	}
	client, err := api.NewSignIn(api.Options{Endpoint: p.Endpoint, Trust: trust, DialTimeout: dialTimeout})
	if err != nil {
		return nil, usageError{err}
	}
	defer client.Close()
	choices, err := client.Choices(ctx)
	if err != nil {
		return nil, err
	}
	choice, err := chooseProvider(choices, p.Provider)
	if err != nil {
		return nil, err
	}
	p.Provider = choice.Name
	if unencrypted(p.Endpoint) {
		notice(s.Stderr, "warning: %s is not encrypted, so others on the network can read your sign-in", p.Endpoint)
	}
	if choice.Kind != "ldap" {
		if user != "" {
			return nil, usagef("--user is for LDAP; %q signs you in by browser", choice.Name)
		}
		return client.Device(ctx, choice.Name, func(start *api.LoginStart) {
			notice(s.Stderr, "Open %s and confirm the code %s", start.URL, start.UserCode)
		})
	}
	password, err := g.secretVariable("AIS_PASSWORD")
	if err != nil {
		return nil, err
	}
	if err := promptFor(s, question{label: "user name", variable: "--user", answer: &user},
		question{label: "password", variable: "AIS_PASSWORD", answer: &password, hidden: true}); err != nil {
		return nil, err
	}
	return client.Password(ctx, choice.Name, user, password)
}

func chooseProvider(choices []api.LoginChoice, name string) (api.LoginChoice, error) {
	var names []string
	for _, c := range choices {
		names = append(names, c.Name)
	}
	switch at := slices.Index(names, name); {
	case at >= 0:
		return choices[at], nil
	case len(choices) == 0:
		return api.LoginChoice{}, ais.Errorf(ais.NotFound, "the cluster has no identity provider for people; an administrator adds one with 'ais identity add'")
	case name == "" && len(choices) == 1:
		return choices[0], nil
	}
	return api.LoginChoice{}, usagef("name one of the cluster's identity providers: %s", strings.Join(names, ", "))
}

// unencrypted reports whether an endpoint is plain HTTP on another machine.
func unencrypted(endpoint string) bool {
	u, err := url.Parse(endpoint)
	if err != nil || u.Scheme != "http" {
		return false
	}
	address, _ := netip.ParseAddr(u.Hostname()) // a name is no loopback address
	return !address.IsLoopback() && u.Hostname() != "localhost"
}
