package s3

import (
	"encoding/xml"
	"slices"
	"strings"

	"github.com/ais/ais"
)

// corsRulesMax is how many rules a bucket may have.
const corsRulesMax = 100

// bucketCORS says which pages of other origins a browser may let read answers about a bucket. It is no
// protection of the bucket: who may do what is decided behind the gate.
var bucketCORS = bucketDocument[corsDocument]{
	property: "cors",
	missing:  codeNoSuchCORSConfiguration,
	parse:    parseCORS,
	form:     (*corsDocument).form,
}

type corsDocument struct {
	XMLName xml.Name   `xml:"CORSConfiguration"`
	Rules   []corsRule `xml:"CORSRule"`

	namesOrigin bool // even "*" answers with the page's origin, which browsers need for requests with credentials
}

// corsForOrigins returns the rules that let pages of these origins do everything, or nil if there is no origin.
func corsForOrigins(origins []string) *corsDocument {
	if len(origins) == 0 {
		return nil
	}
	// Browsers take "*" literally for a request with credentials, so the usual headers are named as well.
	exposed := []string{"Accept-Ranges", "Content-Disposition", "Content-Encoding", "Content-Range", "Date", "ETag", "Location", "Retry-After",
		"X-Amz-Bucket-Region", "X-Amz-Request-Id", "X-Amz-Version-Id", "*"}
	return &corsDocument{namesOrigin: true, Rules: []corsRule{{Origins: origins, Methods: corsMethods[:], Headers: []string{"*"}, Exposed: exposed}}}
}

// corsOf returns the rules of a bucket, or else those of Config.Origins, or nil.
func (h *Handler) corsOf(b *ais.Bucket) (*corsDocument, error) {
	d, err := bucketCORS.parsed(h, b)
	if d == nil && err == nil {
		return h.cors, nil
	}
	return d, err
}

type corsRule struct {
	ID      string   `xml:"ID"`
	Headers []string `xml:"AllowedHeader"`
	Methods []string `xml:"AllowedMethod"`
	Origins []string `xml:"AllowedOrigin"`
	Exposed []string `xml:"ExposeHeader"`
	MaxAge  *int32   `xml:"MaxAgeSeconds"`
}

// corsMethods are the methods that a rule may name.
var corsMethods = [...]string{"GET", "PUT", "POST", "DELETE", "HEAD"}

// parseCORS reads the configuration and holds it to the rules of AWS.
func parseCORS(b []byte) (*corsDocument, error) {
	var d corsDocument
	if err := parseXML(b, &d); err != nil {
		return nil, err
	}
	if len(d.Rules) == 0 || len(d.Rules) > corsRulesMax {
		return nil, malformedXML("want 1 to 100 CORSRule elements")
	}
	for i := range d.Rules {
		if err := d.Rules[i].check(); err != nil {
			return nil, err
		}
	}
	return &d, nil
}

func (r *corsRule) check() error {
	if len(r.Methods) == 0 || len(r.Origins) == 0 || len(r.ID) > 255 {
		return malformedXML("each CORSRule needs AllowedMethod and AllowedOrigin, and an ID of at most 255 bytes")
	}
	for _, m := range r.Methods {
		if !slices.Contains(corsMethods[:], m) {
			return failWith(codeInvalidRequest, "Found unsupported HTTP method in CORS config. Unsupported method is "+m)
		}
	}
	for _, o := range r.Origins {
		if strings.Count(o, "*") > 1 {
			return failWith(codeInvalidRequest, `AllowedOrigin "`+o+`" can not have more than one wildcard.`)
		}
	}
	for _, h := range r.Headers {
		if strings.Count(h, "*") > 1 {
			return failWith(codeInvalidRequest, `AllowedHeader "`+h+`" can not have more than one wildcard.`)
		}
		if !headerName(strings.Replace(h, "*", "x", 1)) {
			return failWith(codeInvalidRequest, `AllowedHeader "`+h+`" contains invalid character.`)
		}
	}
	for _, h := range r.Exposed {
		if strings.Contains(h, "*") {
			return failWith(codeInvalidRequest, `ExposeHeader "`+h+`" contains wildcard. We currently do not support wildcard for ExposeHeader.`)
		}
		if !headerName(h) { // AWS calls it so here, too
			return failWith(codeInvalidRequest, `AllowedHeader "`+h+`" contains invalid character.`)
		}
	}
	return nil
}

// headerName reports whether s is the name of a header: a token of RFC 9110.
func headerName(s string) bool {
	return s != "" && strings.IndexFunc(s, func(c rune) bool {
		return (c < '0' || c > '9') && (c < 'a' || c > 'z') && (c < 'A' || c > 'Z') && !strings.ContainsRune("!#$%&'*+-.^_`|~", c)
	}) < 0
}

// form is the document as GET answers it.
func (d *corsDocument) form() []byte {
	b := appendDocument(nil, "CORSConfiguration")
	for i := range d.Rules {
		r := &d.Rules[i]
		b = appendOpen(b, "CORSRule")
		if r.ID != "" {
			b = appendElement(b, "ID", r.ID)
		}
		b = appendElements(b, "AllowedMethod", r.Methods)
		b = appendElements(b, "AllowedOrigin", r.Origins)
		b = appendElements(b, "AllowedHeader", r.Headers)
		if r.MaxAge != nil {
			b = appendIntElement(b, "MaxAgeSeconds", int64(*r.MaxAge))
		}
		b = appendElements(b, "ExposeHeader", r.Exposed)
		b = appendClose(b, "CORSRule")
	}
	return appendClose(b, "CORSConfiguration")
}

func appendElements(b []byte, name string, values []string) []byte {
	for _, v := range values {
		b = appendElement(b, name, v)
	}
	return b
}

// match gives the first rule that lets a page of an origin send a request of a method with these headers, and
// what it calls the origin: "*" if it lets all.
func (d *corsDocument) match(origin, method string, headers []string) (rule *corsRule, allowed string) {
	for i := range d.Rules {
		r := &d.Rules[i]
		if !slices.Contains(r.Methods, method) {
			continue
		}
		o := slices.IndexFunc(r.Origins, func(pattern string) bool { return matchWildcard(pattern, origin) })
		if o < 0 || slices.ContainsFunc(headers, func(h string) bool { return !r.allowsHeader(h) }) {
			continue
		}
		if r.Origins[o] == "*" && !d.namesOrigin {
			return r, "*"
		}
		return r, origin
	}
	return nil, ""
}

// allowsHeader reports whether the rule lets pages send a header; its name is in lower case.
func (r *corsRule) allowsHeader(name string) bool {
	return slices.ContainsFunc(r.Headers, func(pattern string) bool { return matchWildcard(strings.ToLower(pattern), name) })
}

// matchWildcard compares s with a pattern that may have one '*', which stands for anything.
func matchWildcard(pattern, s string) bool {
	before, after, wild := strings.Cut(pattern, "*")
	if !wild {
		return s == pattern
	}
	return len(s) >= len(before)+len(after) && strings.HasPrefix(s, before) && strings.HasSuffix(s, after)
}

// preflight answers the question of a browser whether a page of another origin may send a request. It cannot be
// signed, so nobody is asked who he is; all that it tells is a rule that he who set it meant for everybody.
func (r *request) preflight() error {
	d, err := r.preflightRules()
	if err != nil {
		return err
	}
	origin := r.header(headerOrigin)
	if origin == "" {
		return failWith(codeBadRequest, "Insufficient information. Origin request header needed.")
	}
	method, headers, err := r.readQuestion("null")
	if err != nil {
		return err
	}
	if d == nil {
		return r.originRefused(method, "CORSResponse: CORS is not enabled for this bucket.")
	}
	rule, allowed := d.match(origin, method, headers)
	if rule == nil {
		return r.originRefused(method, "CORSResponse: This CORS request is not allowed. This is usually because the evalution of Origin, "+
			"request method / Access-Control-Request-Method or Access-Control-Request-Headers are not whitelisted by the resource's CORS spec.")
	}
	r.setCORS(rule, allowed, headers)
	return nil
}

// preflightRules finds the rules for a preflight. With Config.Origins, pages may also list and create buckets.
func (r *request) preflightRules() (_ *corsDocument, err error) {
	if r.address.resource() == onService {
		if r.h.cors == nil {
			return nil, fail(codeMethodNotAllowed)
		}
		return r.h.cors, nil
	}
	r.bucket, err = r.lookup(r.address.bucket)
	switch {
	case err == nil:
		return r.h.corsOf(r.bucket)
	case r.h.cors != nil && ais.IsKind(err, ais.NotFound):
		return r.h.cors, nil
	}
	return nil, err
}

// readQuestion reads the method and the headers, in lower case, that a page wants to use. method is taken where the
// request does not say.
func (r *request) readQuestion(method string) (string, []string, error) {
	if asked := r.header(headerRequestMethod); asked != "" {
		method = asked
	}
	if !slices.Contains(corsMethods[:], method) {
		return "", nil, failWith(codeBadRequest, "Invalid Access-Control-Request-Method: "+method)
	}
	text := r.header(headerRequestHeaders)
	if text == "" {
		return method, nil, nil
	}
	var headers []string
	for name := range strings.SplitSeq(text, ",") {
		trimmed := strings.Trim(name, " ")
		if !headerName(trimmed) {
			return "", nil, failWith(codeBadRequest, `Access-Control-Request-Headers "`+name+`" contains invalid character.`)
		}
		headers = append(headers, strings.ToLower(trimmed))
	}
	return method, headers, nil
}

func (r *request) originRefused(method, message string) error {
	return &failure{code: codeAccessForbidden, message: message, detail: []ais.Pair{
		{Name: "Method", Value: method}, {Name: "ResourceType", Value: strings.ToUpper(r.address.resource().String())}}}
}

// tellOrigin adds to an answer, be it an error, what a browser needs to give it to a page of another origin.
func (r *request) tellOrigin(origin string) {
	d, err := r.answerRules()
	if d == nil || err != nil {
		return
	}
	method, headers, err := r.readQuestion(string(r.ctx.Request.Header.Method()))
	if err != nil {
		return // said already
	}
	if rule, allowed := d.match(origin, method, headers); rule != nil {
		r.setCORS(rule, allowed, headers)
	}
}

// answerRules finds the rules for the answer to any other request than a preflight.
func (r *request) answerRules() (*corsDocument, error) {
	if r.bucket != nil {
		return r.h.corsOf(r.bucket)
	}
	if r.address.bucket == "" {
		return r.h.cors, nil
	}
	b, err := r.h.gate.Readable(r.address.bucket) // the gate was not passed; a page may read that it was refused
	switch {
	case ais.IsKind(err, ais.NotFound):
		return r.h.cors, nil
	case err != nil:
		return nil, err
	}
	return r.h.corsOf(b)
}

// setCORS sets the headers that an answer to a browser has by a rule.
func (r *request) setCORS(rule *corsRule, origin string, headers []string) {
	r.set("Access-Control-Allow-Origin", origin)
	r.set("Access-Control-Allow-Methods", strings.Join(rule.Methods, ", "))
	if len(headers) > 0 {
		r.set("Access-Control-Allow-Headers", strings.Join(headers, ", "))
	}
	exposed := rule.Exposed
	if !slices.ContainsFunc(exposed, func(name string) bool { return strings.EqualFold(name, headerETag) }) {
		exposed = append(slices.Clip(exposed), headerETag) // what browsers that upload in parts cannot do without
	}
	r.set("Access-Control-Expose-Headers", strings.Join(exposed, ", "))
	if rule.MaxAge != nil {
		r.setInt("Access-Control-Max-Age", int64(*rule.MaxAge))
	}
	credentials := "true"
	if origin == "*" { // browsers refuse both together
		credentials = "false"
	}
	r.set("Access-Control-Allow-Credentials", credentials)
	r.set("Vary", "Origin, Access-Control-Request-Headers, Access-Control-Request-Method")
}
