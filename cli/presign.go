package cli

import (
	"fmt"
	"net/http"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	"github.com/ais/ais/api/client"
)

func newPresign(s Surroundings, g *globals) *cobra.Command {
	var o client.PresignOptions
	c := &cobra.Command{
		Use:   "presign BUCKET/KEY",
		Short: "Print a URL that downloads or uploads an object without credentials",
		Long: `Print a presigned URL. Until it expires, anyone who has it can download the object, or with
--method PUT upload it, with the permissions of your access key. The URL ends with that key or sign-in.

The URL contains the endpoint, so set --endpoint to an address that the recipient can reach. The command
does not check that the object exists or that your key may use it.`,
		Example: `  ais presign --expires 7d docs/report.pdf
  curl -T scan.pdf "$(ais presign --method PUT s3://inbox/scan.pdf)"`,
		Args: cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			at, err := parseReadableObject(args[0])
			if err != nil {
				return err
			}
			o.Method = strings.ToUpper(o.Method)
			if err := at.checkLive(); err != nil && o.Method == http.MethodPut {
				return err
			}
			r, err := g.connect()
			if err != nil {
				return err
			}
			url, err := r.Presign(c.Context(), at.bucket, at.name, o)
			switch {
			case ais.IsKind(err, ais.Invalid):
				return usageError{err}
			case err != nil:
				return err
			}
			expires := time.Now().Add(o.Life)
			who, err := r.WhoAmI(c.Context()) // early releases lack the route, and the URL is valid without an answer
			if err == nil && who.Expires != nil && who.Expires.Before(expires) {
				expires = *who.Expires
				notice(s.Stderr, "warning: the URL ends with your credentials, at %s", expires.Format(time.RFC3339))
			}
			if g.json {
				return printJSON(s.Stdout, struct {
					URL     string    `json:"url"`
					Method  string    `json:"method"`
					Expires time.Time `json:"expires"`
				}{url, o.Method, expires.UTC().Truncate(time.Second)})
			}
			_, err = fmt.Fprintln(s.Stdout, url)
			return err
		},
	}
	c.Flags().StringVar(&o.Method, "method", http.MethodGet, "GET to download or PUT to upload")
	c.Flags().DurationVar(&o.Life, "expires", time.Hour, "how long the URL works, at most 7d")
	c.Flags().StringVar(&o.Version, "version", "", versionHelp)
	c.ValidArgsFunction = completeArgs(g, completeObject)
	return c
}
