package aistore

import (
	"cmp"
	"encoding/json"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/tinylib/msgp/msgp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/proxy/gate"
)

// pageEntriesMax is the size of a page, unless the client asks for less.
const pageEntriesMax = 10000

// The flags of a list request.
const (
	listCached        = 1 << 0
	listMembers       = 1 << 3
	listNameOnly      = 1 << 4
	listNoRecursion   = 1 << 11
	listNoDirectories = 1 << 13
	// listHints only save AIStore work: fewer properties, and fewer questions to the remote.
	listHints = 1<<5 | 1<<6 | 1<<7 | 1<<8 | 1<<10
)

// The flags of an entry.
const (
	entryCached    = 1 << 6
	entryMember    = 1 << 7
	entryDirectory = 1 << 8
	entryShard     = 1 << 9
)

// listMessage is the value of the action "list".
type listMessage struct {
	Prefix     string      `json:"prefix"`
	StartAfter string      `json:"start_after"`
	Token      string      `json:"continuation_token"`
	UUID       string      `json:"uuid"`
	PageSize   int         `json:"pagesize"`
	Flags      json.Number `json:"flags"` // sent as a string
}

// page collects the entries of a reply.
type page struct {
	query   ais.ListRequest
	flags   uint64
	limit   int
	count   int
	entries []byte   // MessagePack
	at      position // of the last entry
	more    bool
}

// position is the last key of a page. If the page ends inside that key's members, it also says how many were sent.
type position struct {
	key     string
	inside  bool
	members int
}

// token is the key, after "MEMBERS/" or "/" in a listing with members.
func (p *page) token() string {
	switch {
	case !p.more:
		return ""
	case p.at.inside:
		return strconv.Itoa(p.at.members) + "/" + p.at.key
	case p.flags&listMembers != 0:
		return "/" + p.at.key
	}
	return p.at.key
}

func (p *page) resume(token string) (err error) {
	if p.flags&listMembers == 0 {
		p.at.key = token
		return nil
	}
	number, key, ok := strings.Cut(token, "/")
	if p.at = (position{key: key, inside: number != ""}); p.at.inside {
		p.at.members, err = strconv.Atoi(number)
	}
	if err != nil || !ok || ais.CheckName(key) != nil {
		return ais.Errorf(ais.Invalid, "the continuation token is not from a listing with these flags")
	}
	return nil
}

func (r *request) listObjects(b *ais.Bucket, value []byte) error {
	var m listMessage
	if err := decode(value, &m); err != nil {
		return err
	}
	flags, err := strconv.ParseUint(cmp.Or(m.Flags.String(), "0"), 10, 64)
	if err != nil || m.PageSize < 0 {
		return ais.Errorf(ais.Invalid, "flags and pagesize must be whole numbers, and not negative")
	}
	if other := flags &^ (listCached | listMembers | listNameOnly | listNoRecursion | listNoDirectories | listHints); other != 0 {
		return unsupported("the list flags %#x", other)
	}
	q := ais.ListRequest{Bucket: b, Prefix: m.Prefix, CopiesOnly: flags&listCached != 0}
	if flags&listNoRecursion != 0 {
		q.Delimiter = "/"
	}
	p := &page{query: q, flags: flags, limit: min(cmp.Or(m.PageSize, pageEntriesMax), pageEntriesMax), at: position{key: m.StartAfter}, more: true}
	if m.Token != "" {
		if err := p.resume(m.Token); err != nil {
			return err
		}
	}
	// The Python SDK fails on an empty page that has a token, and starts again after a last page that has no UUID.
	for p.more && p.count < p.limit {
		if err := r.extend(p); err != nil {
			return err
		}
	}
	r.ctx.SetContentType("application/msgpack")
	r.ctx.Response.SetBodyRaw(p.encode(cmp.Or(m.UUID, string(httpserver.RequestID(r.ctx)))))
	return nil
}

// extend adds to p from one page of the store.
func (r *request) extend(p *page) error {
	p.query.After, p.query.Limit = p.at.key, min(p.limit-p.count, ais.ListLimitMax)
	found, err := r.list(&p.query)
	if err != nil {
		return err
	}
	absent, err := r.withoutCopies(p.query, found.Entries)
	if err != nil {
		return err
	}
	if err := r.addMembers(p); err != nil {
		return err
	}
	for i := range found.Entries {
		if p.count == p.limit {
			return nil
		}
		e, present := &found.Entries[i], uint16(entryCached)
		if absent[e.Name] {
			present = 0
		}
		switch p.at = (position{key: e.Name}); {
		case e.IsPrefix && p.flags&listNoDirectories != 0:
		case e.IsPrefix:
			p.add(e, entryDirectory)
		case p.flags&listMembers != 0 && isShard(e.Name):
			p.add(e, present|entryShard)
			p.at.inside = true
		default:
			p.add(e, present)
		}
		if err := r.addMembers(p); err != nil {
			return err
		}
	}
	if p.more = found.Truncated || p.at.inside; found.Truncated && !p.at.inside {
		p.at.key = found.Next
	}
	return nil
}

// isShard goes by the name, so that a listing does not read every object.
func isShard(key string) bool {
	return slices.ContainsFunc([]string{".tar", ".tar.gz", ".tgz", ".zip"}, func(suffix string) bool { return strings.HasSuffix(key, suffix) })
}

// addMembers continues inside the last key, if it is a shard, until the page is full.
func (r *request) addMembers(p *page) error {
	if !p.at.inside {
		return nil
	}
	table, err := r.Members.List(r.context(), r.caller, gate.Resource{Bucket: p.query.Bucket, Key: p.at.key, Remote: true})
	if ais.IsKind(err, ais.NotFound) { // it was deleted after it was listed
		p.at.inside = false
		return nil
	}
	if err != nil {
		r.subject += "/" + p.at.key
		return err
	}
	skip := p.at.members
	for m := range table.All() {
		if skip--; skip >= 0 {
			continue
		}
		if p.count == p.limit {
			return nil
		}
		p.add(&ais.ListEntry{Name: p.at.key + "/" + strings.ToValidUTF8(m.Name, "\uFFFD"), Size: m.Size}, entryCached|entryMember)
		p.at.members++
	}
	p.at.inside = false
	return nil
}

func (p *page) add(e *ais.ListEntry, flags uint16) {
	if p.flags&listNameOnly != 0 {
		e = &ais.ListEntry{Name: e.Name}
	}
	var tag, modified string
	if e.ETag != (ais.ETag{}) {
		tag = e.ETag.String()
	}
	if e.ModifiedUnix != 0 {
		modified = time.UnixMilli(e.ModifiedUnix).UTC().Format(time.RFC822)
	}
	b := msgp.AppendMapHeader(p.entries, 5)
	b = msgp.AppendString(msgp.AppendString(b, "n"), e.Name)
	b = msgp.AppendInt64(msgp.AppendString(b, "s"), e.Size)
	b = msgp.AppendString(msgp.AppendString(b, "cs"), tag)
	b = msgp.AppendString(msgp.AppendString(b, "a"), modified)
	p.entries = msgp.AppendUint16(msgp.AppendString(b, "f"), flags)
	p.count++
}

func (p *page) encode(uuid string) []byte {
	b := msgp.AppendMapHeader(nil, 4)
	b = msgp.AppendString(msgp.AppendString(b, "UUID"), uuid)
	b = msgp.AppendString(msgp.AppendString(b, "ContinuationToken"), p.token())
	b = msgp.AppendUint32(msgp.AppendString(b, "Flags"), 0)
	b = msgp.AppendArrayHeader(msgp.AppendString(b, "Entries"), uint32(p.count))
	return append(b, p.entries...)
}
