package restapi

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"io"
	"net/http"
	"net/url"
	"strconv"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/go-chi/chi/v5"
	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	api "github.com/ais/ais/api/client"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/lifecycle/archivestate"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

const archivePrefix = "/v1/archive/"

// stepParameters are the query parameters of each archive step.
var stepParameters = map[string][]string{"request": {"class"}, "copied": {"locator", "sha256"}, "release": {"locator"},
	"restore": {"days"}, "cancel": nil, "stage": nil, "fail": {"locator", "reason"}}

func (h *Handler) listArchive(w http.ResponseWriter, r *http.Request) error {
	query, err := readQuery(r, "state", "prefix", "after", "after_version", "limit")
	if err != nil {
		return err
	}
	state, known := ais.ParseArchiveState(query.Get("state"))
	if !known && query.Get("state") != "" {
		return ais.Errorf(ais.Invalid, "state %.40q: want pending, copied, released, restoring, restored or failed", query.Get("state"))
	}
	q := &ais.ListRequest{Prefix: query.Get("prefix"), After: query.Get("after"), Versions: true, Tags: ais.ArchiveFilter(state)}
	if q.Limit, err = readLimit(query.Get("limit")); err != nil {
		return err
	}
	if q.AfterVersion, err = optionalVersion(query.Get("after_version")); err != nil {
		return err
	}
	if q.Bucket, err = h.gate.Bucket(chi.URLParam(r, "bucket")); err != nil {
		return err
	}
	askedOf(r).facts.listing = q
	page, err := askedOf(r).caller.List(q)
	if err != nil {
		return err
	}
	out := api.ArchivePage{Objects: make([]api.ArchiveEntry, len(page.Entries))}
	for i, e := range page.Entries {
		out.Objects[i] = api.ArchiveEntry{Name: e.Name, Version: e.Version.String(), Size: e.Size, Modified: time.UnixMilli(e.ModifiedUnix).UTC()}
	}
	if page.Truncated {
		out.Next, out.NextVersion = page.Next, page.NextVersion.String()
	}
	return answer(w, http.StatusOK, out)
}

func optionalVersion(text string) (*ais.VersionID, error) {
	if text == "" {
		return nil, nil
	}
	id, err := ais.ParseVersionID(text)
	return &id, err
}

// archived answers a request under /v1/archive/. rest is the path after that, as sent.
func (h *Handler) archived(ctx *fasthttp.RequestCtx, who *asked, rest, query []byte) error {
	if !ctx.IsGet() && !ctx.IsPut() {
		return wrongMethod(string(ctx.Method()))
	}
	httpserver.SetOperation(ctx, string(ctx.Method())+" /v1/archive")
	r := &objectRequest{ctx: ctx, who: who}
	if err := h.locate(r, archivePrefix, rest); err != nil {
		return err
	}
	known := []string{"redirect", "version", "content"}
	if ctx.IsPut() {
		all, _ := url.ParseQuery(string(query)) // parseQuery reports what is malformed
		known = append([]string{"redirect", "version", "step"}, stepParameters[all.Get("step")]...)
	}
	args, err := parseQuery(string(query), known...)
	if err != nil {
		return err
	}
	if r.version, err = optionalVersion(args.Get("version")); err != nil {
		return err
	}
	content, err := readBool(args, "content")
	on := gate.Resource{Bucket: r.bucket, Key: r.name, Version: r.version}
	var o *ais.Object
	switch {
	case err != nil:
	case content:
		return sendStored(r, on)
	case ctx.IsGet():
		o, err = who.caller.Stat(gate.GetObject, on)
	default:
		if err = checkControlFields(&ctx.Request.Header, query); err == nil {
			o, err = h.archiveStep(r, on, args)
		}
	}
	if err != nil {
		return err
	}
	ctx.Response.Header.SetContentType(contentJSON)
	ctx.Response.SetBodyRaw(mustJSON(showArchived(o)))
	return nil
}

// sendStored sends the bytes of a version as they are stored: an encrypted object stays encrypted.
func sendStored(r *objectRequest, on gate.Resource) error {
	reader, err := r.who.caller.Open(gate.GetObject, on)
	if err != nil {
		return err
	}
	o := *reader.Object()
	var piece syntax.Span
	if err = o.CheckContent(); err == nil {
		o.Attributes = ais.Attributes{ETag: o.Attributes.ETag, ContentType: "application/octet-stream"}
		piece, err = r.describe(&o)
	}
	if err != nil {
		_ = reader.Close() // the error that counts is err
		return err
	}
	httpserver.SendObject(r.ctx, reader, piece.Offset, piece.Size)
	return nil
}

func (h *Handler) archiveStep(r *objectRequest, on gate.Resource, args url.Values) (*ais.Object, error) {
	c, step, locator, raw := r.who.caller, args.Get("step"), args.Get("locator"), httpserver.RequestBody(r.ctx)
	if _, ok := stepParameters[step]; !ok {
		return nil, ais.Errorf(ais.Invalid, "step %.40q: want request, copied, release, restore, cancel, stage or fail", step)
	}
	if step == "stage" {
		b := h.bodies.Get().(*body)
		defer h.bodies.Put(b)
		defer b.release()
		if err := b.begin(r, raw); err != nil {
			return nil, err
		}
		return c.Stage(on, &b.source) // the stub's SHA-256 verifies it
	}
	if n, _ := io.ReadFull(raw, make([]byte, 1)); n > 0 {
		return nil, ais.Errorf(ais.Invalid, "the step %s takes no body: give its arguments in the query", step)
	}
	switch step {
	case "request":
		class := cmp.Or(args.Get("class"), archivestate.Glacier)
		if !archivestate.IsClass(class) {
			return nil, ais.Errorf(ais.Invalid, "class %.40q: want %s or %s", class, archivestate.Glacier, archivestate.DeepArchive)
		}
		return c.RequestArchive(on, class)
	case "cancel":
		return c.CancelRestore(on)
	case "restore":
		days, err := strconv.ParseUint(args.Get("days"), 10, 32)
		if err != nil || days < 1 || days > archivestate.DaysMax {
			return nil, ais.Errorf(ais.Invalid, "days %.40q: want 1 to %d", args.Get("days"), archivestate.DaysMax)
		}
		o, _, err := c.Restore(on, uint32(days))
		return o, err
	}
	if locator == "" || len(locator) > ais.ArchiveLocatorMax || !utf8.ValidString(locator) {
		return nil, ais.Errorf(ais.Invalid, "locator: want 1 to %d bytes of UTF-8 that identify the copy", ais.ArchiveLocatorMax)
	}
	switch step {
	case "release":
		return c.ReleaseContent(on, locator)
	case "fail":
		return c.FailRestore(on, locator, cmp.Or(strings.TrimSpace(args.Get("reason")), "the agent gave no reason"))
	}
	sum, err := hex.DecodeString(args.Get("sha256"))
	if err != nil || len(sum) != sha256.Size {
		return nil, ais.Errorf(ais.Invalid, "sha256: want the SHA-256 of the copy as it was read back, in 64 hexadecimal digits")
	}
	return c.ConfirmCopy(on, locator, [sha256.Size]byte(sum))
}

func showArchived(o *ais.Object) api.ArchivedObject {
	a := cmp.Or(o.Attributes.Archive, &ais.Archive{})
	shown := api.ArchivedObject{Name: o.Name, Version: o.Version.String(), ID: archiveID(o), Size: o.Size, State: a.State.String(),
		Class: a.Class, Locator: a.Locator, Error: a.Error}
	if a.Verified() {
		shown.SHA256 = hex.EncodeToString(a.SHA256[:])
	}
	if a.State == ais.ArchiveRestored {
		shown.Expiry = time.Unix(a.ExpiryUnix, 0).UTC()
	}
	return shown
}

// archiveID includes the key, because different targets can give out the same stamp.
func archiveID(o *ais.Object) string {
	sum := sha256.Sum256(append(o.Created[:len(o.Created):len(o.Created)], o.Name...))
	return hex.EncodeToString(sum[:16])
}
