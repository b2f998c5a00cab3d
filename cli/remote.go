package cli

import (
	"context"
	"crypto/x509"
	"io"
	"time"

	"github.com/spf13/cobra"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/cmap"
	"github.com/ais/ais/internal/textfile"
)

// remote is the cluster as the object verbs see it.
type remote struct {
	*api.Client
	hosts  *hostNames
	latest bool // downloads have a cached bucket check its backend
}

// connect makes a client of the endpoint and keys that the user gave. It talks to nobody yet.
func (g *globals) connect() (*remote, error) {
	if err := g.resolve(); err != nil {
		return nil, err
	}
	if err := g.checkKeys(); err != nil {
		return nil, err
	}
	return g.client(g.warnings, g.printRoomChange, &g.hosts)
}

// connected returns the RunE of a command that needs a client.
func (g *globals) connected(run func(c *cobra.Command, args []string, r *remote) error) func(*cobra.Command, []string) error {
	return func(c *cobra.Command, args []string) error {
		r, err := g.connect()
		if err != nil {
			return err
		}
		return run(c, args, r)
	}
}

// dialTimeout bounds the wait for a node whose address drops packets.
const dialTimeout = 10 * time.Second

// roomFunc implements api.RoomWatcher. It may be nil.
type roomFunc func(api.RoomChange)

func (f roomFunc) RoomChanged(change api.RoomChange) {
	if f != nil {
		f(change)
	}
}

// client checks the endpoint and the CA file, and makes a client.
func (c *connection) client(warnings io.Writer, onRoom roomFunc, hosts *hostNames) (*remote, error) {
	trust, err := c.trusted()
	if err != nil {
		return nil, usageError{err}
	}
	client, err := api.New(api.Options{Endpoint: c.endpoint, AccessKey: c.accessKey, Secret: c.secretKey, Trust: trust, Warnings: warnings, OnRoom: onRoom,
		DialTimeout: dialTimeout, SessionToken: c.sessionToken, BearerToken: c.bearerToken})
	if err != nil {
		return nil, usagef("endpoint %q: want HOST:PORT, http://HOST:PORT or https://HOST:PORT, without a path", c.endpoint)
	}
	return &remote{Client: client, hosts: hosts}, nil
}

// trusted is the authorities of --ca-cert; nil where there is none.
func (c *connection) trusted() (*x509.CertPool, error) {
	if c.caCert == "" {
		return nil, nil
	}
	b, err := textfile.Read(c.caCert)
	if err != nil {
		return nil, ais.Errorf(ais.Invalid, "ca-cert: %w", err)
	}
	pool := x509.NewCertPool()
	if !pool.AppendCertsFromPEM(b) {
		return nil, ais.Errorf(ais.Invalid, "ca-cert: %s holds no certificate in PEM", c.caCert)
	}
	return pool, nil
}

// Map returns the cluster map of a node; node "" is the endpoint.
func (r *remote) Map(ctx context.Context, node string) (*cmap.Map, error) {
	m := new(cmap.Map)
	return m, r.DecodeMap(ctx, node, m)
}

// listing asks for objects.
type listing struct {
	bucket string
	query  api.ListQuery
	tags   []string         // KEY=VALUE
	limit  int64            // 0: all
	keep   func(entry) bool // nil: all
}

// entry is an object, or a common prefix, of a listing.
type entry struct {
	Name     string     `json:"name"`
	Prefix   bool       `json:"prefix,omitempty"`
	Size     int64      `json:"size"`
	ETag     string     `json:"etag,omitempty"`
	Modified *time.Time `json:"modified,omitempty"`
	Version  string     `json:"version,omitempty"`
	Latest   bool       `json:"latest,omitempty"`
	Deleted  bool       `json:"deleted,omitempty"`
}

// list hands entries to each in name order, page by page, until each fails.
func (r *remote) list(ctx context.Context, l listing, each func(entry) error) error {
	left := l.limit
	for {
		if l.limit > 0 {
			l.query.Limit = int(min(left, ais.ListLimitMax))
		}
		page, err := r.ListTagged(ctx, l.bucket, l.tags, l.query)
		if err != nil {
			return r.listFailed(ctx, l, err)
		}
		for _, e := range merge(page) {
			if l.keep != nil && !l.keep(e) {
				continue
			}
			if err := each(e); err != nil {
				return err
			}
			left--
		}
		if page.Next == "" || l.limit > 0 && left <= 0 {
			return nil
		}
		l.query.After, l.query.AfterVersion = page.Next, page.NextVersion
	}
}

// merge puts objects and prefixes of a page, each in order, into one order.
func merge(page *api.ObjectPage) []entry {
	entries := make([]entry, 0, len(page.Objects)+len(page.Prefixes))
	objects, prefixes := page.Objects, page.Prefixes
	for len(objects) > 0 || len(prefixes) > 0 {
		if len(objects) == 0 || len(prefixes) > 0 && prefixes[0] < objects[0].Name {
			entries = append(entries, entry{Name: prefixes[0], Prefix: true})
			prefixes = prefixes[1:]
			continue
		}
		o := &objects[0]
		entries = append(entries, entry{Name: o.Name, Size: o.Size, ETag: o.ETag, Modified: &o.Modified,
			Version: o.Version, Latest: o.Latest, Deleted: o.Deleted})
		objects = objects[1:]
	}
	return entries
}
