package s3

import (
	"cmp"
	"fmt"
	"html"
	"net/url"
	"strconv"
	"strings"

	"github.com/valyala/fasthttp"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/auth"
	"github.com/ais/ais/internal/httpserver"
	"github.com/ais/ais/internal/syntax"
	"github.com/ais/ais/proxy/gate"
)

// A bucket with a website configuration is read as a site under <bucket>.<domain>, for each of Config.SiteDomains: pages for
// people, not for S3 clients. Nobody signs there, so what may be read is what the bucket lets everybody read.
//
// The object that answers is known only once others were looked for (an index document, an error document). So a site is
// served by the node that was asked, and objects come from wherever they are.

// serveSite answers one request to the site of a bucket.
func (r *request) serveSite(bucket string) error {
	r.site = true
	r.caller.Begin(r.ctx, auth.Identity{}, r, r.now())
	if !r.ctx.IsGet() && !r.ctx.IsHead() {
		return &failure{code: codeMethodNotAllowed, headers: []ais.Pair{{Name: headerAllow, Value: "GET, HEAD"}}}
	}
	httpserver.SetOperation(r.ctx, "ReadSite")
	httpserver.RecordOf(r.ctx).SetBucket(bucket)
	r.op, r.address.bucket = r.h.router.plain[methodGet][onObject][0], bucket
	var err error
	if r.bucket, err = r.lookup(bucket); err != nil {
		return err
	}
	d, err := bucketWebsite.parsed(r.h, r.bucket)
	if err != nil {
		return err
	}
	if d == nil {
		return bucketWebsite.none(r.bucket)
	}
	key, ok := unescape(strings.TrimPrefix(string(r.path), "/"))
	if !ok {
		return fail(codeInvalidURI)
	}
	if d.All != nil {
		r.redirect(fasthttp.StatusMovedPermanently, d.All.Protocol, d.All.HostName, escapeKey(key))
		return nil
	}
	if rule := d.rule(key, 0); rule != nil {
		r.follow(rule, key)
		return nil
	}
	failed := r.readPage(d, key)
	if failed == nil {
		return nil
	}
	f := failureOf(failed)
	if rule := d.rule(key, answers[f.code].status); rule != nil {
		r.follow(rule, key)
		return nil
	}
	if d.Error != nil && answers[f.code].status/100 == 4 {
		asked := r.fields
		r.fields = new(fasthttp.RequestHeader) // the range and the conditions were about another object
		err := r.sendPage(d.Error.Key)
		if r.fields = asked; err == nil {
			if r.ctx.Response.StatusCode() == fasthttp.StatusOK { // the error document may be a redirect
				r.ctx.SetStatusCode(answers[f.code].status)
			}
			return nil
		}
	}
	return failed
}

// rule is the first routing rule for a key, before the object is looked for (status 0) or once there is an error.
func (d *websiteDocument) rule(key string, status int) *siteRule {
	if d.Rules == nil {
		return nil
	}
	for i := range d.Rules.List {
		rule := &d.Rules.List[i]
		c := rule.Condition
		if c == nil {
			c = &siteCondition{}
		}
		if (c.Status == nil) == (status == 0) && (c.Status == nil || *c.Status == status) && (c.Prefix == nil || strings.HasPrefix(key, *c.Prefix)) {
			return rule
		}
	}
	return nil
}

// readPage sends the object of a key; of a folder its index document.
func (r *request) readPage(d *websiteDocument, key string) error {
	if key == "" || strings.HasSuffix(key, "/") {
		return r.sendPage(key + d.Index.Suffix)
	}
	err := r.sendPage(key)
	if err == nil {
		return nil
	}
	// A missing key is forbidden where the public may not list the bucket.
	if status := answers[failureOf(err).code].status; status != fasthttp.StatusNotFound && status != fasthttp.StatusForbidden {
		return err
	}
	if reader, indexErr := r.openPage(key + "/" + d.Index.Suffix); indexErr == nil {
		_ = reader.Close() // only whether it is there
		r.redirect(fasthttp.StatusFound, "", "", escapeKey(key)+"/")
		return nil
	}
	return err
}

// openPage opens an object, if everybody may read it.
func (r *request) openPage(key string) (ais.ObjectReader, error) {
	if err := checkKey(key); err != nil {
		return nil, err
	}
	r.address.key = key
	reader, err := r.caller.Open(gate.GetObject, gate.Resource{Bucket: r.bucket, Key: key, Remote: true})
	if err != nil {
		return nil, r.reading(err, nil)
	}
	if err := reader.Object().CheckContent(); err != nil {
		_ = reader.Close() // nothing was read
		return nil, err
	}
	return reader, nil
}

func (r *request) sendPage(key string) error {
	reader, err := r.openPage(key)
	if err != nil {
		return err
	}
	if to := reader.Object().Attributes.WebsiteRedirect; to != "" {
		_ = reader.Close() // its bytes are not asked for
		r.set(headerLocation, to)
		r.ctx.SetStatusCode(fasthttp.StatusMovedPermanently)
		return nil
	}
	u, err := r.unlockRead(reader.Object())
	if err == nil {
		reader, err = u.read(reader)
	}
	var piece syntax.Span
	if err == nil {
		piece, err = r.describe(reader.Object(), reader)
	}
	if err != nil {
		_ = reader.Close() // the error that counts is err
		return err
	}
	if r.ctx.IsHead() {
		r.ctx.Response.Header.SetContentLength(int(piece.Size))
		return reader.Close()
	}
	httpserver.SendObject(r.ctx, reader, piece.Offset, piece.Size)
	return nil
}

// follow sends the browser where a rule says.
func (r *request) follow(rule *siteRule, key string) {
	to, target := rule.Redirect, escapeKey(key)
	switch {
	case to.ReplaceKey != nil:
		target = escapeReplacement(*to.ReplaceKey)
	case to.ReplacePrefix != nil:
		if c := rule.Condition; c != nil && c.Prefix != nil {
			key = strings.TrimPrefix(key, *c.Prefix)
		}
		target = escapeReplacement(*to.ReplacePrefix) + escapeKey(key)
	}
	status, protocol, host := fasthttp.StatusMovedPermanently, "", ""
	if to.Status != nil {
		status = *to.Status
	}
	if to.Protocol != nil {
		protocol = *to.Protocol
	}
	if to.HostName != nil {
		host = *to.HostName
	}
	r.redirect(status, protocol, host, target)
}

// escapeKey returns a key as the path of a URL, without the leading slash.
func escapeKey(key string) string { return (&url.URL{Path: "/" + key}).EscapedPath()[1:] }

// escapeReplacement is escapeKey for a text of the configuration, in which ? begins a query and # a fragment.
func escapeReplacement(text string) string {
	at := strings.IndexAny(text, "?#")
	if at < 0 {
		return escapeKey(text)
	}
	b := []byte(escapeKey(text[:at]))
	for _, c := range []byte(text[at:]) {
		if c <= ' ' || c > '~' {
			b = fmt.Appendf(b, "%%%02X", c)
		} else {
			b = append(b, c)
		}
	}
	return string(b)
}

// redirect sends the browser to an escaped target. Protocol, host and query are those of the request unless given. The host
// may be followed by a path.
func (r *request) redirect(status int, protocol, host, target string) {
	if protocol == "" {
		protocol, _, _ = strings.Cut(r.origin(), ":")
	}
	host, folder, _ := strings.Cut(strings.TrimSuffix(host, "/"), "/")
	if folder != "" {
		target = escapeKey(folder) + "/" + target
	}
	if path, _, _ := strings.Cut(target, "#"); len(r.query) > 0 && !strings.Contains(path, "?") {
		target = path + escapeReplacement("?"+string(r.query)) + target[len(path):]
	}
	u := url.URL{Scheme: protocol, Host: cmp.Or(host, string(r.ctx.Request.Header.Host()))}
	r.set(headerLocation, u.String()+"/"+target)
	r.ctx.SetStatusCode(status)
}

// appendErrorPage appends an error as a page for people.
func appendErrorPage(b []byte, f *failure, requestID string) []byte {
	a := &answers[f.code]
	title := strconv.Itoa(a.status) + " " + fasthttp.StatusMessage(a.status)
	message := f.message
	if message == "" {
		message = a.message
	}
	b = append(b, "<!DOCTYPE html>\n<html><head><title>"+title+"</title></head><body><h1>"+title+"</h1><ul>"...)
	for _, line := range append([]ais.Pair{{Name: "Code", Value: a.name}, {Name: "Message", Value: message}}, append(f.detail, ais.Pair{Name: "RequestId", Value: requestID})...) {
		b = append(b, "<li>"+html.EscapeString(line.Name)+": "+html.EscapeString(strings.ToValidUTF8(line.Value, "\uFFFD"))+"</li>"...)
	}
	return append(b, "</ul></body></html>\n"...)
}
