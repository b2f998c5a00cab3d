package s3

import (
	"cmp"
	"net/url"
	"strings"
	"unicode/utf8"

	"github.com/ais/ais"
	"github.com/ais/ais/internal/userinput"
	"github.com/ais/ais/proxy/gate"
)

const headerOptionalAttributes = "X-Amz-Optional-Object-Attributes"

// importAgent is the User-Agent of another cluster's import. It sends metadata=true to find out whether the store is
// MinIO, whose listings hide keys, and asks any other store for each object's tags and lock.
const importAgent = "ais"

// listedDetails is what a client has asked for besides the entries of a page.
type listedDetails struct {
	restoreStatus bool
	of            map[*ais.ListEntry]gate.Details
}

// listPage returns a page of objects or versions, and sets r.details.
func (r *request) listPage(q *ais.ListRequest) (*ais.ListPage, error) {
	q.CopiesOnly = r.args.GetBool("cached")
	restoreStatus, err := r.wantsRestoreStatus()
	if err != nil {
		return nil, err
	}
	metadata, err := r.wantsMetadata()
	if err != nil {
		return nil, err
	}
	if !metadata && !restoreStatus {
		return r.caller.List(q)
	}
	list := r.caller.ListWithArchives
	if metadata {
		list = r.caller.ListWithDetails
	}
	page, details, err := list(q)
	r.details = listedDetails{restoreStatus: restoreStatus, of: map[*ais.ListEntry]gate.Details{}}
	for i, d := range details {
		r.details.of[&page.Entries[i]] = d
	}
	return page, err
}

func (r *request) wantsRestoreStatus() (bool, error) {
	if !r.hasHeader(headerOptionalAttributes) {
		return false, nil
	}
	for name := range strings.SplitSeq(r.header(headerOptionalAttributes), ",") {
		if strings.TrimSpace(name) != "RestoreStatus" {
			return false, failArgument("Invalid attribute name specified.", "x-amz-optional-object-attributes", name)
		}
	}
	return true, nil
}

// wantsMetadata reads MinIO's parameter metadata.
func (r *request) wantsMetadata() (bool, error) {
	if !r.args.Has("metadata") || string(r.ctx.UserAgent()) == importAgent {
		return false, nil
	}
	wanted, err := userinput.Bool(r.arg("metadata"))
	if err != nil {
		return false, failArgument("metadata must be true or false", "metadata", r.arg("metadata"))
	}
	return wanted, nil
}

func (l listedDetails) appendTo(b []byte, e *ais.ListEntry) []byte {
	d := l.of[e]
	if l.restoreStatus {
		b = appendRestoreStatus(b, d.Archive)
	}
	if d.Headers != nil {
		b = appendUserMetadata(b, d.Headers)
	}
	if len(d.Tags) > 0 {
		tags := url.Values{}
		for _, t := range d.Tags {
			tags.Set(t.Name, t.Value)
		}
		b = appendElement(b, "UserTags", tags.Encode())
	}
	return b
}

// appendRestoreStatus reports what setRestore reports in a header.
func appendRestoreStatus(b []byte, a *ais.Archive) []byte {
	if a == nil || a.State != ais.ArchiveRestoring && (a.IsStub() || a.ExpiryUnix == 0) {
		return b
	}
	b = appendBoolElement(appendOpen(b, "RestoreStatus"), "IsRestoreInProgress", a.IsStub())
	if !a.IsStub() {
		b = appendTimeElement(b, "RestoreExpiryDate", a.ExpiryUnix*1000)
	}
	return appendClose(b, "RestoreStatus")
}

// appendUserMetadata appends an element for each header, spelled as in MinIO.
func appendUserMetadata(b []byte, a *ais.Attributes) []byte {
	b = appendOpen(b, "UserMetadata")
	for _, header := range [...]ais.Pair{
		{Name: "content-type", Value: cmp.Or(a.ContentType, defaultContentType)},
		{Name: "cache-control", Value: a.CacheControl},
		{Name: "content-disposition", Value: a.ContentDisposition},
		{Name: "content-encoding", Value: a.ContentEncoding},
		{Name: "content-language", Value: a.ContentLanguage},
		{Name: "expires", Value: a.Expires},
	} {
		if header.Value != "" {
			b = appendElement(b, header.Name, strings.Map(xmlRune, header.Value))
		}
	}
	for _, p := range a.User {
		name := canonical([]byte(headerMetaPrefix + p.Name))
		if headerText(name, nil) && !namesExtension(&p) { // a HEAD omits other names too, and XML cannot carry them
			b = appendElement(b, string(name), strings.Map(xmlRune, p.Value))
		}
	}
	return appendClose(b, "UserMetadata")
}

// xmlRune replaces what XML 1.0 lacks, so that one object cannot make a page unreadable.
func xmlRune(c rune) rune {
	if c < ' ' && c != '\t' || c == 0xFFFE || c == 0xFFFF {
		return utf8.RuneError
	}
	return c
}
