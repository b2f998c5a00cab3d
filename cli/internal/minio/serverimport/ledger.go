package serverimport

import (
	"context"
	"maps"
	"slices"
	"strings"
	"time"

	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/validator"
)

// entriesAtOnce keeps a request below the size of a control command.
const entriesAtOnce = 1000

// ledger remembers, in the cluster, what the imports from a remote have written. That tells a change at the source, which a
// run applies, from a change in ais, which it leaves.
//
// An item is "user NAME", "group NAME", "policy NAME" or "key NAME", by its name in ais. Its entry has two digests: of what the
// source had, and of what ais had afterwards. The second is missing while a run writes the item, so the next run completes it.
//
//	entry    source has   ais has        result
//	"s1 a1"  s1           a1             untouched, so its applications notice nothing
//	"s1 a1"  s2           a1             written again
//	"s1 a1"  anything     a2 or nothing  left as it is, and listed
//	"s1 "    anything     anything       written again
//
// No digest covers a secret key, because exports of the control state show the ledger.
type ledger struct {
	server api.RemoteServer
	// stored is false if the cluster has no ledger for the import. It is then empty at every run.
	stored  bool
	entries map[string]string
	present map[string]string // the digests of what ais had at the start of the run
	opened  map[string]string // the source's digests of the items that this run writes
}

func newLedger(server api.RemoteServer) *ledger {
	return &ledger{server: server, opened: map[string]string{}}
}

// load reads the entries, and what ais has now.
func (l *ledger) load(ctx context.Context) error {
	stored, err := l.server.ImportLedger(ctx)
	if err != nil {
		return err
	}
	l.stored = true
	l.entries = stored.Entries
	l.present, err = digests(ctx, l.server.Client)
	return err
}

func (l *ledger) has(item string) bool { return l.entries[item] != "" }

// changedHere reports whether an item was changed or removed in ais after the import had written it.
func (l *ledger) changedHere(item string) bool {
	_, written, _ := strings.Cut(l.entries[item], " ")
	return written != "" && written != l.present[item]
}

// current reports whether ais has the item as the import has written it from this state of the source.
func (l *ledger) current(item, source string) bool {
	_, opened := l.opened[item]
	return !opened && l.present[item] != "" && l.entries[item] == source+" "+l.present[item]
}

// open must precede each write or removal of an item. source is "" where the item's content shows whether it is current.
func (l *ledger) open(ctx context.Context, item, source string) error {
	_, opened := l.opened[item]
	l.opened[item] = source
	if opened || !l.stored {
		return nil
	}
	return l.server.ChangeImportLedger(ctx, api.ImportLedger{Entries: map[string]string{item: source + " "}})
}

// close records what has become of the opened items.
func (l *ledger) close(ctx context.Context) error {
	if len(l.opened) == 0 || !l.stored {
		return nil
	}
	present, err := digests(ctx, l.server.Client)
	if err != nil {
		return err
	}
	for items := range slices.Chunk(slices.Collect(maps.Keys(l.opened)), entriesAtOnce) {
		entries := map[string]string{}
		for _, item := range items {
			entries[item] = ""
			if present[item] != "" {
				entries[item] = l.opened[item] + " " + present[item]
			}
		}
		if err := l.server.ChangeImportLedger(ctx, api.ImportLedger{Entries: entries}); err != nil {
			return err
		}
	}
	return nil
}

func digest(content ...any) string { return strings.Trim(validator.Of(content...), `"`) }

// digests describes every item that the cluster has.
func digests(ctx context.Context, c *api.Client) (map[string]string, error) {
	all := map[string]string{}
	users, err := c.Users(ctx)
	if err != nil {
		return nil, err
	}
	for _, u := range users {
		all["user "+u.Name] = digest(u.ETag)
	}
	groups, err := c.Groups(ctx)
	if err != nil {
		return nil, err
	}
	for _, g := range groups {
		all["group "+g.Name] = digest(g.ETag)
	}
	policies, err := c.Policies(ctx)
	if err != nil {
		return nil, err
	}
	for _, p := range policies {
		all["policy "+p.Name] = digest(p.ETag)
	}
	keys, err := c.AccessKeys(ctx, "")
	if err != nil {
		return nil, err
	}
	for _, k := range keys {
		all["key "+k.AccessKey] = digest(k.User, k.Created.Format(time.RFC3339Nano), keyTerms(k.Disabled, k.Expires, k.Policy))
	}
	return all, nil
}
