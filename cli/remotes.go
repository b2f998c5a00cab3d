package cli

import (
	"cmp"
	"context"
	"os"
	"strings"

	"github.com/spf13/cobra"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/textfile"
)

func newRemotes(s Surroundings, g *globals) *cobra.Command {
	c := &cobra.Command{Use: "remote", Short: "Manage the S3 endpoints that the cluster imports from or copies to", Args: cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error { return c.Help() }}
	remove := &cobra.Command{Use: "rm NAME…", Short: "Remove remotes that no bucket or job uses; their data stays", Args: cobra.MinimumNArgs(1),
		RunE: removeEach(s, g, func(ctx context.Context, r *remote, name string) error { return r.DeleteRemote(ctx, name) })}
	remove.ValidArgsFunction = completeArgs(g, completeRemote)
	c.AddCommand(newRemoteAdd(s, g), newRemoteList(s, g), remove, newSiteSettings(s, g))
	return c
}

func newRemoteAdd(s Surroundings, g *globals) *cobra.Command {
	var create api.RemoteCreate
	var caFile string
	c := &cobra.Command{
		Use:   "add NAME URL",
		Short: "Define a remote",
		Long: `Define a remote: a MinIO server, another ais cluster or any other S3 service. The cluster checks
that the remote accepts the keys, and stores them encrypted. All nodes must be able to reach URL.

The keys come from AIS_REMOTE_ACCESS_KEY and AIS_REMOTE_SECRET_KEY, or their _FILE forms. The command
prompts for a key that is not set. Without a terminal it reads each missing key as a line of standard input.
Temporary keys also need AIS_REMOTE_SESSION_TOKEN. A proxy with a password needs AIS_REMOTE_PROXY_LOGIN,
as USER:PASSWORD. With --anonymous or --web-identity-file there are no keys.`,
		Example: `  ais remote add old https://minio.example.com:9000 --ca-file minio-ca.pem
  ais remote add public https://s3.amazonaws.com --anonymous
  ais remote add aws https://s3.amazonaws.com --web-identity-file /var/run/secrets/aws/token --role-arn arn:aws:iam::123456789012:role/ais`,
		Args:              cobra.ExactArgs(2),
		ValidArgsFunction: completeNothing,
		RunE: func(c *cobra.Command, args []string) error {
			r, err := g.connect()
			if err != nil {
				return err
			}
			create.Name, create.URL = args[0], args[1]
			if c.Flags().Changed("ca-file") {
				text, err := os.ReadFile(caFile)
				if err != nil {
					return err
				}
				if create.CA = string(textfile.Decode(text)); create.CA == "" {
					return usagef("%s is empty", caFile)
				}
			}
			if err := askRemoteKeys(s, g, &create); err != nil {
				return err
			}
			added, err := r.CreateRemote(c.Context(), create)
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, added)
			}
			notice(s.Stdout, "added remote %q at %s", added.Name, added.URL)
			return nil
		},
	}
	c.Flags().StringVar(&create.Region, "region", "", "region of the remote (default: ask it for each bucket)")
	c.Flags().StringVar(&caFile, "ca-file", "", "PEM `FILE` with the CA certificates of the remote (default: those of each node's system)")
	c.Flags().BoolVar(&create.Anonymous, "anonymous", false, "send requests without keys, as for a public dataset")
	c.Flags().StringVar(&create.WebIdentityFile, "web-identity-file", "", "`PATH` of a token on each node, which is exchanged for temporary keys; needs a root key")
	c.Flags().StringVar(&create.RoleARN, "role-arn", "", "`ARN` of the role that the web identity assumes")
	c.Flags().StringVar(&create.STSURL, "sts-url", "", "`URL` that exchanges the web identity (default: Amazon's STS for Amazon S3, or else the remote)")
	c.Flags().BoolVar(&create.VirtualHost, "virtual-host", false, "put the bucket in the host name instead of the path")
	c.Flags().StringVar(&create.Proxy, "proxy", "", "`URL` of an HTTP proxy through which the nodes reach the remote")
	c.Flags().BoolVar(&create.Force, "force", false, "replace a remote of this name, for example to change its keys")
	return c
}

func askRemoteKeys(s Surroundings, g *globals, create *api.RemoteCreate) (err error) {
	if create.Proxy != "" {
		if create.ProxyLogin, err = g.secretVariable("AIS_REMOTE_PROXY_LOGIN"); err != nil {
			return err
		}
	}
	if create.Anonymous || create.WebIdentityFile != "" {
		return nil
	}
	if create.SessionToken, err = g.secretVariable("AIS_REMOTE_SESSION_TOKEN"); err != nil {
		return err
	}
	questions := []question{
		{label: "access key of the remote", variable: "AIS_REMOTE_ACCESS_KEY", answer: &create.AccessKey},
		{label: "secret key of the remote", variable: "AIS_REMOTE_SECRET_KEY", answer: &create.SecretKey, hidden: true},
	}
	for _, q := range questions {
		if *q.answer, err = g.secretVariable(q.variable); err != nil {
			return err
		}
	}
	return promptFor(s, questions...)
}

func newRemoteList(s Surroundings, g *globals) *cobra.Command {
	return &cobra.Command{
		Use:   "ls",
		Short: "List remotes, without their keys",
		Args:  cobra.NoArgs,
		RunE: func(c *cobra.Command, _ []string) error {
			r, err := g.connect()
			if err != nil {
				return err
			}
			remotes, err := r.Remotes(c.Context())
			if err != nil {
				return err
			}
			if g.json {
				return printJSON(s.Stdout, remotes)
			}
			t := table{headers: []string{"NAME", "URL", "REGION", "USED BY"}}
			for _, one := range remotes {
				t.add(one.Name, one.URL, cmp.Or(one.Region, "-"), cmp.Or(strings.Join(one.UsedBy, ", "), "-"))
			}
			return t.print(s.Stdout, !g.noHeaders)
		},
	}
}

func completeRemote(ctx context.Context, g *globals, _ string) (names []string, _ cobra.ShellCompDirective) {
	ask(ctx, g, func(ctx context.Context, r *remote) error {
		remotes, err := r.Remotes(ctx)
		for _, one := range remotes {
			names = append(names, one.Name)
		}
		return err
	})
	return names, cobra.ShellCompDirectiveNoFileComp
}

func completeRemoteBucket(ctx context.Context, g *globals, text string) ([]string, cobra.ShellCompDirective) {
	names, directive := completeRemote(ctx, g, text)
	for i := range names {
		names[i] += "/"
	}
	return names, directive | cobra.ShellCompDirectiveNoSpace
}
